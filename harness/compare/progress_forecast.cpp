#include "harness/compare/progress_forecast.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include "harness/compare/confirmation.h"
#include "harness/compare/sequential_test.h"
#include "harness/gate/policy.h"
#include "harness/gate/settle.h"

namespace harness {
namespace {

std::size_t likely_pairs_of_looks(const BenchmarkState& state, const gate::Judged& judged, const SessionRule& rule) {
  constexpr std::size_t few = 4;  // enough for a rough estimate of the noise
  const std::size_t have = state.measured.pairs.size(), first = gate::looks.front().pairs;
  std::size_t next = have + pairs_until_next_look(state, judged, rule);
  if (next == have) return have;
  const double size = std::abs(judged.judgement.estimate), tolerance = judged.tolerance;
  double enough = state.usual_pairs;
  if (have >= (enough > 0 ? first : few)) {
    const double wider = excess_width(state, judged, rule);
    enough = std::max(gate::expected_pairs(judged.judgement.spread, std::max(size, tolerance)),
                      double(have) * wider * wider);
  }
  // The first interval spans all pairs, so a single bad one leaves the benchmark open.
  const auto is_wrong = [&](double difference) { return std::abs(difference) >= tolerance; };
  if (have < first && size < tolerance && std::ranges::any_of(judged.differences, is_wrong)) next = next_look(next);
  return std::size_t(std::clamp(enough, double(next), double(gate::looks.back().pairs)));
}

// Returns the extra seconds that later looks take because their batches are longer than the latest pair's.
double seconds_of_growth(const BenchmarkState& state, std::size_t total_pairs) {
  const PairedTask& task = state.measured;
  const std::size_t from = std::max(gate::looks[1].pairs, task.pairs.size());
  if (!state.usual_task || total_pairs <= from) return 0;
  return double(total_pairs - from) * 2 * (state.usual_task->measured_s - task.task.measured_s) / double(task.cores);
}

}  // namespace

void ProgressForecast::expect_confirmation(std::span<BenchmarkState* const> suspects, std::span<const std::size_t> most,
                                           Deadline end) {
  for (std::size_t i = 0; i < suspects.size(); ++i) new_pairs_[suspects[i]].most = most[i];
  end_ = end;
  estimated_at_.reset();
}

const ProgressForecast::ExpectedPairs& ProgressForecast::expected_pairs(const BenchmarkState& state) {
  const std::size_t have = state.measured.pairs.size();
  const auto [found, is_new] = expected_.try_emplace(&state);
  ExpectedPairs& expected = found->second;
  // After the first look, nothing new is known until the next one.
  const bool is_current = have == expected.from || (expected.from >= gate::looks.front().pairs &&
                                                    have > expected.from && have < next_look(expected.from));
  if (!is_new && is_current) return expected;
  gate::Judged judged;
  if (have > 0) {
    const gate::Contrast contrast = contrast_of(state.measured);
    judged = gate::judge(contrast, gate::tolerance_of(rule_.policy, contrast.series, contrast.base), false);
  }
  const bool seems_changed = urgency_of(state, judged) > 0 || gate::needs_confirmation(judged);
  return expected = {have, likely_pairs_of_looks(state, judged, rule_), seems_changed && !state.is_control};
}

double ProgressForecast::seconds_of_looks() {
  std::vector<RemainingWork> all, requested;
  double growth_s = 0;
  const auto add = [&](const PairedTask& task, std::size_t total_pairs) {
    const std::size_t have = task.pairs.size();
    if (total_pairs > have) all.push_back(remaining_work(task, double(total_pairs - have)));
    if (task.wanted > have) requested.push_back(remaining_work(task, double(task.wanted - have)));
  };
  for (const BenchmarkState& state : states_) {
    if (!state.measured.failure.empty()) continue;
    const ExpectedPairs& expected = expected_pairs(state);
    const std::size_t of_looks = std::max(expected.of_looks, state.measured.wanted);
    add(state.measured, of_looks + (expected.seems_changed ? gate::clear_pairs(rule_.versions) : 0));
    growth_s += seconds_of_growth(state, of_looks);
    if (state.needs_long_run) add(state.long_pairs, std::max<std::size_t>(1, state.long_pairs.wanted));
  }
  end_ = budget_.likely_end(time_left(requested, true));
  return time_left(all, true) + growth_s;
}

double ProgressForecast::seconds_of_confirmation() {
  std::vector<RemainingWork> all;
  for (auto& [suspect, known] : new_pairs_) {
    const PairedTask& fresh = suspect->fresh;
    const std::size_t have = fresh.pairs.size();
    if (std::exchange(known.judged, have) != have) known.are_clear = is_clearly_confirmed(*suspect);
    const std::size_t total_pairs = known.are_clear ? fresh.wanted : known.most;
    if (fresh.failure.empty() && total_pairs > have) all.push_back(remaining_work(fresh, double(total_pairs - have)));
  }
  return time_left(all, true);
}

ProgressForecast::Estimate ProgressForecast::after_pair_of(const PairedTask& task) {
  // One process reports the pairs of many benchmarks at once, and each estimate looks at all of them.
  constexpr double least_interval_s = 0.05;
  if (estimated_at_ && seconds_since(launcher_, *estimated_at_) < least_interval_s) return estimate_;
  const double needed_s = new_pairs_.empty() ? seconds_of_looks() : seconds_of_confirmation();
  const double launch_s = task.pair_s * double(task.together * task.cores);  // A running launch always finishes.
  estimate_.left_s = std::min(needed_s, std::max(seconds_until(launcher_, end_), launch_s));
  const double spent_s = seconds_since(launcher_, start_);
  estimate_.done = std::max(estimate_.done, spent_s / (spent_s + estimate_.left_s + 1e-9));
  estimated_at_ = launcher_.now();
  return estimate_;
}

}  // namespace harness
