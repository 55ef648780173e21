// Formats the result of `ab` for several versions, each of which was compared with the first in a separate session.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "harness/model/comparison_result.h"

namespace screens {

// `names` lists the versions after the first, as the user typed them.
std::string versions_as_text(std::span<const harness::ComparisonResult> compared,
                             const std::vector<std::string>& names);
std::string versions_as_json(std::span<const harness::ComparisonResult> compared,
                             const std::vector<std::string>& names);
// Returns the worst exit code, in this order: a failed benchmark, a regression, not comparable, no verdict.
harness::Exit exit_of_versions(std::span<const harness::ComparisonResult> compared);

}  // namespace screens
