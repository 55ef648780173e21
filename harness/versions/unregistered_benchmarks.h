// Finds benchmarks that a change adds but no suite runs. That happens because bench.toml only lists the packages,
// programs or files that existed when it was written.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "harness/model/model.h"
#include "harness/versions/benchmark_selection.h"

namespace harness {

// Returns shell-quoted git pathspecs for the files that can declare a benchmark.
std::string benchmark_source_pathspecs();

// Returns the names of the benchmarks on the added lines of a git diff, by file. Names that a program assembles at run
// time aren't found.
std::map<std::string, std::vector<std::string>> added_benchmarks(std::string_view diff);

// Returns W123 for each file in `added`, unless a suite of the new version lists one of the file's new benchmarks.
std::vector<Finding> find_unregistered_benchmarks(const std::map<std::string, std::vector<std::string>>& added,
                                                  const std::vector<std::unique_ptr<Arm>>& head);

}  // namespace harness
