#include "harness/compare/progress_forecast.h"

#include <algorithm>
#include <cmath>
#include <utility>
#include <vector>

#include "harness/compare/observations.h"
#include "harness/gate/policy.h"
#include "harness/gate/settle.h"
#include "harness/pairing/time_left.h"

namespace harness {
namespace {

std::size_t likely_pairs_to_decide(const BenchmarkState& state, const gate::Observations& seen,
                                   const SessionRule& rule) {
  constexpr std::size_t min_pairs_for_noise = 4;  // enough for a rough estimate of the noise
  const gate::Judged& judged = seen.judged;
  const std::size_t first = gate::looks.front().pairs;
  std::size_t next = gate::pairs_for_test(seen);
  if (next == seen.pairs) return next;
  const double change_size = std::abs(judged.judgement.estimate), tolerance = judged.tolerance;
  double needed = state.usual_pairs;
  if (seen.pairs >= (needed > 0 ? first : min_pairs_for_noise)) {
    const double width_ratio = excess_width(state, judged, rule);
    needed = std::max(gate::expected_pairs(judged.judgement.spread, std::max(change_size, tolerance)),
                      double(seen.pairs) * width_ratio * width_ratio);
  }
  // At the first look, the confidence interval spans all pairs, so a single outlier leaves the benchmark undecided.
  const auto exceeds_tolerance = [&](double difference) { return std::abs(difference) >= tolerance; };
  if (seen.pairs < first && std::ranges::any_of(judged.differences, exceeds_tolerance))
    next = change_size < tolerance ? gate::next_look(first) : first;
  return std::size_t(std::clamp(needed, double(next), double(std::max(next, gate::looks.back().pairs))));
}

}  // namespace

void ProgressForecast::expect_confirmation(std::span<BenchmarkState* const> suspects,
                                           std::span<const std::size_t> max_pairs, Deadline end) {
  for (std::size_t i = 0; i < suspects.size(); ++i) new_pairs_[suspects[i]].max_pairs = max_pairs[i];
  end_ = end;
  estimated_at_.reset();
}

const ProgressForecast::ExpectedPairs& ProgressForecast::expected_pairs(const BenchmarkState& state) {
  const std::size_t pairs_done = state.measured.pairs.size();
  const auto [found, is_new] = expected_.try_emplace(&state);
  ExpectedPairs& expected = found->second;
  if (rule_.custom_test) return expected = {pairs_done, std::size_t(state.usual_pairs), 0};
  // After the first look, nothing new is known until the next look.
  const bool is_current = pairs_done == expected.predicted_at ||
                          (expected.predicted_at >= gate::looks.front().pairs && pairs_done > expected.predicted_at &&
                           pairs_done < gate::next_look(expected.predicted_at));
  if (!is_new && is_current) return expected;
  gate::Judged judged;
  if (pairs_done > 0) {
    const gate::Contrast contrast = contrast_of(state.measured);
    judged = gate::judge(contrast, gate::tolerance_of(rule_.policy, contrast.series, contrast.base), false);
    if (ends_if_pairs_agree(state, rule_))
      judged.judgement = gate::judge_agreement(judged, gate::slack(contrast)).value_or(judged.judgement);
  }
  const gate::Observations seen = observations_of(state, judged, rule_);
  if (gate::is_early_suspect(seen))
    return expected = {pairs_done, gate::thresholds.early_pairs, gate::early_new_pairs(gate::large_change(seen))};
  const bool seems_changed = !state.is_control && (urgency_of(state, judged) > 0 || gate::needs_confirmation(judged));
  return expected = {pairs_done, likely_pairs_to_decide(state, seen, rule_),
                     seems_changed ? gate::clear_pairs(rule_.versions) : 0};
}

double ProgressForecast::remaining_test_s() {
  std::vector<RemainingWork> all, requested;
  const auto add = [&](const PairedTask& task, std::size_t total_pairs) {
    const std::size_t pairs_done = task.pairs.size();
    if (total_pairs > pairs_done) all.push_back(remaining_work(task, double(total_pairs - pairs_done)));
    if (task.wanted > pairs_done) requested.push_back(remaining_work(task, double(task.wanted - pairs_done)));
  };
  for (const BenchmarkState& state : states_) {
    if (!state.measured.failure.empty() || state.recheck) continue;
    const ExpectedPairs& expected = expected_pairs(state);
    const std::size_t to_confirm = std::max(expected.to_confirm, state.fresh.wanted);
    add(state.measured, std::max(expected.to_decide, state.measured.wanted) + to_confirm -
                            std::min(to_confirm, state.fresh.pairs.size()));
    if (state.needs_long_run) add(state.long_pairs, std::max<std::size_t>(1, state.long_pairs.wanted));
  }
  end_ = budget_.likely_end(time_left(requested, true));
  return time_left(all, true);
}

double ProgressForecast::remaining_confirmation_s() {
  std::vector<RemainingWork> all;
  for (auto& [suspect, progress] : new_pairs_) {
    const PairedTask& fresh = suspect->fresh;
    const std::size_t pairs_done = fresh.pairs.size();
    if (std::exchange(progress.judged, pairs_done) != pairs_done)
      progress.all_agree = gate::is_clear(suspect->judged, observations_of(*suspect, suspect->judged, rule_).fresh);
    const std::size_t total_pairs = progress.all_agree ? fresh.wanted : progress.max_pairs;
    if (fresh.failure.empty() && total_pairs > pairs_done)
      all.push_back(remaining_work(fresh, double(total_pairs - pairs_done)));
  }
  return time_left(all, true);
}

ProgressForecast::Estimate ProgressForecast::after_pair_of(const PairedTask& task) {
  // One process reports the pairs of many benchmarks at once, and each estimate looks at all of them.
  constexpr double min_update_interval_s = 0.05;
  if (estimated_at_ && seconds_since(launcher_, *estimated_at_) < min_update_interval_s) return estimate_;
  const double needed_s = new_pairs_.empty() ? remaining_test_s() : remaining_confirmation_s();
  const double launch_s = task.pair_s * double(task.together * task.cores);  // A running launch always finishes.
  estimate_.left_s = std::min(needed_s, std::max(seconds_until(launcher_, end_), launch_s));
  const double spent_s = seconds_since(launcher_, start_);
  estimate_.done = std::max(estimate_.done, spent_s / (spent_s + estimate_.left_s + 1e-9));
  estimated_at_ = launcher_.now();
  return estimate_;
}

}  // namespace harness
