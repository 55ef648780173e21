#include "harness/compare/times/observations.h"

#include <algorithm>

#include "harness/compare/memory/memory_comparison.h"
#include "harness/compare/times/long_runs.h"
#include "harness/gate/policy.h"
#include "harness/pairing/server_turns.h"
#include "harness/stats/contrast.h"
#include "harness/stats/summary.h"

namespace harness {
namespace {

// Whether the judgement is up to date. A judgement made at a look also counts as final, unless it asked for more pairs.
bool is_judged(const PairedState& state, bool final) {
  const std::size_t pairs = state.measured.pairs.size();
  if (state.judged.differences.size() != pairs) return false;
  const bool is_look = std::ranges::any_of(gate::looks, [&](const gate::Look& look) { return look.pairs == pairs; });
  return !final || (is_look && state.judged.judgement.call != gate::Call::open);
}

bool always_starts_first(const PairedState& state, std::size_t side) {
  const auto starts_first = [&](const std::array<Launch, 2>& pair) { return pair[side].slot < pair[1 - side].slot; };
  return std::ranges::all_of(state.measured.pairs, starts_first) &&
         std::ranges::all_of(state.fresh.pairs, starts_first);
}

bool judges_peak_memory(const PairedState& state, const SamplingRule& rule) {
  return measures_memory(rule.policy.metrics) && is_program(state.measured.task);
}

// Two pairs show whether an exact metric repeats.
bool is_exact_metric(const PairedState& state) { return state.metric_series() && state.metric_series()->exact; }

// Returns the width of a decided benchmark's interval, divided by the width that the rule's precision allows; 0 if the
// rule sets no precision.
double excess_width(const PairedState& state, const gate::Judged& judged, const SamplingRule& rule) {
  const gate::Judgement& j = judged.judgement;
  if (rule.precision <= 0 || state.is_self_check() || j.error <= 0) return 0;
  const gate::Contrast contrast = contrast_of(state.measured);
  return 0.5 * (j.hi - j.lo) /
         stats::tolerance_on_scale(rule.precision, contrast.series.kind, stats::median(contrast.base));
}

gate::SlowRuns slow_runs_of(const PairedState& state, const gate::Judged& judged) {
  if (judged.differences.empty() || state.is_self_check()) return {};
  gate::Contrast all = contrast_of(state.measured);
  const gate::Contrast fresh = state.fresh.pairs.empty() ? gate::Contrast() : contrast_of(state.fresh);
  all.base.insert(all.base.end(), fresh.base.begin(), fresh.base.end());
  all.head.insert(all.head.end(), fresh.head.begin(), fresh.head.end());
  return gate::find_slow_runs(all, judged);
}

}  // namespace

bool ends_if_pairs_agree(const PairedState& state, const SamplingRule& rule) {
  // Peak memory, self-checks and the checks of a server need the pairs of the first look.
  return !rule.is_thorough && rule.precision <= 0 && !rule.custom_test && !judges_peak_memory(state, rule) &&
         !state.is_self_check() && !is_server(state.measured.task) && !is_exact_metric(state);
}

void judge_pairs(PairedState& state, const SamplingRule& rule, bool final) {
  if (state.measured.pairs.empty() || is_judged(state, final)) return;
  const gate::Contrast contrast = contrast_of(state.measured);
  state.tolerance = state.tolerance_for(contrast, rule.policy);
  state.judged = gate::judge(contrast, state.tolerance, final);
  gate::Judged& judged = state.judged;
  if (judged.differences.size() < gate::looks.front().pairs && ends_if_pairs_agree(state, rule))
    judged.judgement = gate::judge_agreement(judged, gate::slack(contrast)).value_or(judged.judgement);
  if (state.plan.has_late_looks && judged.differences.size() > gate::looks.back().pairs) {
    judged.judgement = gate::judge_late(judged.differences, judged.tolerance, gate::slack(contrast),
                                        {contrast.series.kind, stats::median(contrast.base)});
  }
}

gate::Observations observations_of(const PairedState& state, const gate::Judged& judged, const SamplingRule& rule) {
  const Task& task = state.measured.task;
  constexpr double cheap_pair_s = 0.1;
  const bool has_fresh_pairs = !state.fresh.pairs.empty(), is_gated = state.is_gated();
  return {.judged = judged,
          .pairs = state.measured.pairs.size(),
          .first_look = is_exact_metric(state) ? 2 : first_look_of(task),
          .fresh = has_fresh_pairs ? gate::judge(contrast_of(state.fresh), state.tolerance, true).differences
                                   : std::vector<double>(),
          .long_runs = long_run_differences(state.long_runs.paired),
          .has_short_runs = state.long_runs.paired.task.is_long,
          .long_run_counts = first_long_pair_counts(state),
          .has_both_orders = !always_starts_first(state, 0) && !always_starts_first(state, 1),
          .is_confirmable = !state.is_self_check() && !rule.custom_test,
          .may_stop_early = rule.precision <= 0 && !judges_peak_memory(state, rule),
          .is_too_imprecise = !judged.differences.empty() && excess_width(state, judged, rule) > 1,
          // A server has only a few turns in each pair, and noisy short runs get longer.
          .may_get_quieter = is_server(task) || state.plan.usual_task.has_value(),
          .cheap_pairs = state.plan.cheap_pairs,
          .unsure_blocks = state.is_self_check() || state.measured.pairs.empty() ||
                           (is_gated && gate::fails_on(rule.policy, primary_sample(state.measured.pairs[0][1]).series,
                                                       Shown::unsure)),
          // Four runs of a quick program agree in one gate of three, even if every fourth run is slow.
          .ends_if_pairs_agree = task.min_pairs == 0 && ends_if_pairs_agree(state, rule),
          .is_gated = is_gated,
          .has_relative_differences = state.metric_series() != nullptr,
          .has_slower_plain_pairs = state.long_runs.paired.task.order != nullptr,
          .slow_runs = slow_runs_of(state, judged),
          .are_pairs_cheap = state.measured.pair_s < cheap_pair_s};
}

}  // namespace harness
