#include "harness/compare/sequential_test.h"

#include <algorithm>
#include <cmath>

#include "harness/gate/policy.h"
#include "harness/pairing/batch_length.h"
#include "harness/pairing/groups.h"
#include "harness/pairing/server_turns.h"
#include "harness/process/runtime_traits.h"
#include "harness/stats/contrast.h"
#include "harness/stats/summary.h"

namespace harness {
namespace {

// Short batches are noisier, so a benchmark only counts as too noisy once longer batches have been tried. A server
// has only a few turns in each pair, so eight pairs say little about its noise.
constexpr std::size_t pairs_before_giving_up = 24;

// Whether the judgement is up to date. A judgement made at a look also counts as final, unless it asked for more pairs.
bool is_judged(const BenchmarkState& state, bool final) {
  const std::size_t pairs = state.measured.pairs.size();
  if (state.judged.differences.size() != pairs) return false;
  const bool is_look = std::ranges::any_of(gate::looks, [&](const gate::Look& look) { return look.pairs == pairs; });
  return !final || (is_look && state.judged.judgement.call != gate::Call::open);
}

}  // namespace

void judge_pairs(BenchmarkState& state, const SessionRule& rule, bool final) {
  if (state.measured.pairs.empty() || is_judged(state, final)) return;
  const gate::Contrast contrast = contrast_of(state.measured);
  state.tolerance = state.is_control ? gate::Tolerance(rule.policy.tolerance)
                                     : gate::tolerance_of(rule.policy, contrast.series, contrast.base);
  state.judged = gate::judge(contrast, state.tolerance, final);
}

std::size_t next_look(std::size_t pairs) {
  for (const gate::Look& look : gate::looks) {
    if (look.pairs > pairs) return look.pairs;
  }
  return gate::looks.back().pairs;
}

double excess_width(const BenchmarkState& state, const gate::Judged& judged, const SessionRule& rule) {
  const gate::Judgement& j = judged.judgement;
  if (rule.precision <= 0 || state.is_control || j.error <= 0) return 0;
  const gate::Contrast contrast = contrast_of(state.measured);
  return 0.5 * (j.hi - j.lo) /
         stats::tolerance_on_scale(rule.precision, contrast.series.kind, stats::median(contrast.base));
}

std::size_t pairs_until_next_look(const BenchmarkState& state, const gate::Judged& judged, const SessionRule& rule) {
  const PairedTask& task = state.measured;
  const std::size_t pairs_done = task.pairs.size(), first_look_pairs = first_look_of(task.task);
  if (!task.failure.empty() || pairs_done >= gate::looks.back().pairs) return 0;
  if (pairs_done < first_look_pairs) return first_look_pairs - pairs_done;
  const gate::Call call = judged.judgement.call;
  const bool has_noisy_start = state.usual_task || is_server(task.task);
  const bool may_get_quieter = call == gate::Call::unsure && has_noisy_start && pairs_done < pairs_before_giving_up;
  const bool needs_more_pairs = call == gate::Call::open || may_get_quieter || excess_width(state, judged, rule) > 1;
  return needs_more_pairs ? next_look(pairs_done) - pairs_done : 0;
}

bool needs_no_longer_batches(const BenchmarkState& state, const SessionRule& rule) {
  // A fraction of the distance to the tolerance. With less spread than this, 16 pairs usually decide.
  constexpr double max_spread_fraction = 0.6;
  const gate::Judgement& j = state.judged.judgement;
  if (state.measured.pairs.size() >= pairs_before_giving_up || rule.precision > 0) return false;
  // If most of the time goes into starting processes, longer batches cost little, and save pairs.
  if (state.judged.differences.empty() || start_s(state.measured.task) >= slow_start_s) return false;
  return j.spread < max_spread_fraction * std::abs(state.judged.tolerance - std::abs(j.estimate));
}

void grow_batches(BenchmarkState& state) {
  if (!state.usual_task) return;
  const std::size_t pairs_done = state.measured.pairs.size();
  const double first_fraction = first_share(state.usual_task->base_arm->suite.kind);
  const double fraction = pairs_done < gate::looks[0].pairs   ? first_fraction
                          : pairs_done < gate::looks[1].pairs ? std::sqrt(first_fraction)
                                                              : 1;
  set_length(state.measured, fraction < 1 ? shortened(*state.usual_task, fraction) : *state.usual_task);
}

}  // namespace harness
