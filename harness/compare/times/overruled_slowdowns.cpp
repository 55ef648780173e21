#include "harness/compare/times/overruled_slowdowns.h"

#include <algorithm>
#include <map>
#include <optional>
#include <set>

#include "harness/compare/times/confirmation.h"
#include "harness/compare/times/long_runs.h"
#include "harness/gate/rule.h"
#include "harness/model/notice.h"
#include "harness/stats/summary.h"

namespace harness {
namespace {

constexpr Notice<std::string> slower_only_together{
    "W176",
    "runs after other benchmarks in the same process show {}, but runs alone don't; if these benchmarks share state, "
    "such as a cache, a program that uses several of them is slower, too",
    {"change"},
    Urgency::urgent};
constexpr Notice<std::string, std::string> slower_only_in_short_runs{
    "N084", "short runs show {}{}, but long runs don't, and those decide", {"change", "metric"}};

// Launches that come from one process have the same start time.
std::set<std::int64_t> starts_of_shared_processes(PairedStates states) {
  std::map<std::int64_t, const PairedState*> first_user;
  std::set<std::int64_t> shared;
  for (const PairedState* state : states) {
    for (const auto* pair : state->all_pairs()) {
      const std::int64_t start_ns = (*pair)[1].started_ns;
      if (start_ns != 0 && first_user.try_emplace(start_ns, state).first->second != state) shared.insert(start_ns);
    }
  }
  return shared;
}

// Returns the slowdown that most pairs in shared processes show, if the other pairs don't. The order in such a process
// is random, so a benchmark that came first shows none.
std::optional<double> slowdown_in_shared_processes(const PairedState& state, const std::set<std::int64_t>& shared) {
  std::vector<double> together, alone;
  for (const PairedTask* task : {&state.long_runs.replaced, &state.measured, &state.fresh, &state.long_runs.paired}) {
    const std::vector<double> differences = long_run_differences(*task);
    for (std::size_t i = 0; i < differences.size(); ++i)
      (shared.contains(task->pairs[i][1].started_ns) ? together : alone).push_back(differences[i]);
  }
  const gate::Thresholds& limits = gate::thresholds;
  const double tolerance = state.judged.tolerance;
  if (together.empty() || alone.size() < limits.agreeing_pairs) return std::nullopt;
  if (std::ranges::min(together) < -tolerance || stats::median(alone) >= tolerance) return std::nullopt;
  // Noise seldom makes a few pairs that much slower.
  constexpr double spreads = 4, min_change_of_few_pairs = 0.18;
  const double large = std::max({limits.large_in_tolerances * tolerance, spreads * stats::robust_spread(alone),
                                 together.size() <= limits.agreeing_pairs ? min_change_of_few_pairs : 0});
  const std::size_t pairs = together.size();
  std::erase_if(together, [&](double difference) { return !(difference >= large); });
  if (together.size() < 2 || 2 * together.size() < pairs) return std::nullopt;
  return stats::median(together);
}

}  // namespace

std::vector<Finding> find_overruled_slowdowns(PairedStates states) {
  const std::set<std::int64_t> shared = starts_of_shared_processes(states);
  std::vector<Finding> findings;
  for (const PairedState* state : states) {
    if (!state->is_gated() || !state->measured.failure.empty() || state->measured.pairs.empty() ||
        is_confirmed_slower(*state))
      continue;
    const double tolerance = state->judged.tolerance;
    const bool has_ratios = state->judged.scale == stats::Scale::ratio;
    if (const auto change = has_ratios ? slowdown_in_shared_processes(*state, shared) : std::nullopt) {
      findings.push_back(slower_only_together(state->name(), state->difference_text(*change)));
    } else if (state->long_runs.replaced_change > tolerance && state->judged.judgement.estimate < tolerance) {
      findings.push_back(
          slower_only_in_short_runs(state->name(), state->difference_text(state->long_runs.replaced_change),
                                    state->metric_series() ? " for " + state->metric_series()->metric : ""));
    }
  }
  return findings;
}

}  // namespace harness
