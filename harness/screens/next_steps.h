// Suggests commands that investigate the worst slowdown, or accept it. They're ready to be copied, and keep their
// meaning after further commits.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/model/comparison_result.h"

namespace screens {

struct NextStep {
  std::string title, command;  // "Find the function", "swarmperf profile ..."
};

// Returns the number of commits between the two sides, or 0 if that's unknown.
std::size_t commits_judged(const harness::Session& session);

// Returns whether both sides are refs, so that they can be built again.
bool are_refs(const harness::ComparisonResult& compared);

// Returns the smallest limit that accepts a slowdown with enough margin for noise: a fraction, rounded up to a whole
// percentage. Returns nothing if the slowdown has no relative size, such as an increase from 0.
std::optional<double> limit_to_accept(const harness::Verdict& verdict);

// Set `for_pull_request` if the reader's work tree is the head of the change, as with a comment on a pull request.
std::vector<NextStep> next_steps(const harness::ComparisonResult& compared,
                                 const std::vector<harness::Verdict>& worst_first, bool for_pull_request);

}  // namespace screens
