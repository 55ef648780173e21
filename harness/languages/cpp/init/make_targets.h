// Finds the benchmark programs that a Makefile can build, for projects that use plain make or the autotools.
#pragma once

#include <string>
#include <vector>

namespace setup {

// Returns the file targets of the folder's Makefile that are named like benchmarks. `make bench` often runs what it has
// built, so such a target is replaced by the programs that it depends on.
std::vector<std::string> benchmark_targets(const std::string& folder);

// Like benchmark_targets(), but parses the output of `make --print-data-base`.
std::vector<std::string> benchmark_targets_in(const std::string& database);

// Returns whether the text of a Makefile has a rule for the target.
bool has_target(const std::string& makefile, const std::string& target);

}  // namespace setup
