// Finds the executable of `cargo bench`. Cargo names it by a hash of its settings, and keeps the executables of other
// commits, so only cargo's own report shows which executable belongs to this build.
#pragma once

#include <string>
#include <vector>

#include "harness/process/starting/built_by.h"

namespace harness {

// Returns the path that a suite's executable is copied to, relative to bench.toml.
std::string cargo_bench_executable(std::string suite);

// `words` must be a `cargo bench` command that selects exactly one bench; otherwise this throws Error(usage). The
// result's `start` is relative to `folder`.
SuiteCommands cargo_bench_commands(const std::vector<std::string>& words, const std::string& folder,
                                   const std::string& suite);

}  // namespace harness
