// Suites with the tag "targets" exist only to check performance targets, such as a browser's speed relative to Node.
// They're started by `run` if a target needs them, or when the user names them, but never by a comparison.
#pragma once

#include <vector>

#include "harness/process/suite.h"

namespace harness {

bool is_for_targets(const SuiteSpec& suite);
// Returns the suites that don't have that tag, in their original order.
std::vector<SuiteSpec> without_target_suites(std::vector<SuiteSpec> suites);
// Returns the target-only suites of the current bench.toml.
std::vector<SuiteSpec> suites_for_targets();

}  // namespace harness
