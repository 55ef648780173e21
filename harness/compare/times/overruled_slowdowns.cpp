#include "harness/compare/times/overruled_slowdowns.h"

#include "harness/compare/times/confirmation.h"
#include "harness/model/notice.h"

namespace harness {
namespace {

constexpr Notice<std::string, std::string> slower_only_in_short_runs{
    "N084", "short runs show {}{}, but long runs don't, and those decide", {"change", "metric"}};

}  // namespace

std::vector<Finding> find_overruled_slowdowns(PairedStates states) {
  std::vector<Finding> findings;
  for (const PairedState* state : states) {
    if (!state->is_gated() || !state->measured.failure.empty() || state->measured.pairs.empty() ||
        is_confirmed_slower(*state))
      continue;
    const double tolerance = state->judged.tolerance;
    if (state->long_runs.replaced_change > tolerance && state->judged.judgement.estimate < tolerance) {
      findings.push_back(
          slower_only_in_short_runs(state->name(), state->difference_text(state->long_runs.replaced_change),
                                    state->metric_series() ? " for " + state->metric_series()->metric : ""));
    }
  }
  return findings;
}

}  // namespace harness
