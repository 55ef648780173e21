// Finds the figures that a project's own benchmark script prints or writes, for `init --suite`.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "harness/discovery/found_suite.h"
#include "harness/process/process.h"

namespace setup {

// Runs the script again. A run with the fast clock may fail; any other throws then.
using ScriptRunner = std::function<harness::Outcome(bool with_fast_clock)>;

// `first` is a successful run of the suite's command. If the script has figures, this makes the suite one of the kind
// `metric`. Unless `is_metric` is set, they must look like those of benchmarks. Returns remarks for the user.
std::vector<std::string> find_script_figures(FoundSuite& suite, const harness::Outcome& first,
                                             const ScriptRunner& run_again, bool is_metric);

// Returns how many figures the output of a single run seems to have.
std::size_t count_likely_figures(const std::string& output);

// Returns the first error about a missing module or program, or "".
std::string missing_dependency_line(const std::string& output);
// Returns that line, or else the first one that reports any error.
std::string error_line_in(const std::string& output);

}  // namespace setup
