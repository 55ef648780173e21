#include "harness/session/progress_forecast.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include "harness/gate/policy.h"
#include "harness/gate/settle.h"
#include "harness/session/confirmation.h"
#include "harness/session/sequential_test.h"

namespace harness {
namespace {

std::size_t likely_pairs_of_looks(const Subject& subject, const gate::Judged& judged, const SessionRule& rule) {
  constexpr std::size_t few = 4;  // show about how much the others will scatter
  const std::size_t have = subject.measured.pairs.size(), first = gate::looks.front().pairs;
  std::size_t next = have + pairs_until_next_look(subject, judged, rule);
  if (next == have) return have;
  const double size = std::abs(judged.judgement.estimate), tolerance = judged.tolerance;
  double enough = subject.usual_pairs;
  if (have >= (enough > 0 ? first : few)) {
    const double wider = excess_width(subject, judged, rule);
    enough = std::max(gate::expected_pairs(judged.judgement.spread, std::max(size, tolerance)),
                      double(have) * wider * wider);
  }
  // The first interval spans all pairs, so a single bad one leaves the benchmark open.
  const auto is_wrong = [&](double difference) { return std::abs(difference) >= tolerance; };
  if (have < first && size < tolerance && std::ranges::any_of(judged.differences, is_wrong)) next = next_look(next);
  return std::size_t(std::clamp(enough, double(next), double(gate::looks.back().pairs)));
}

// Returns what later looks take beyond the cost of the latest pair, because their batches are longer.
double seconds_of_growth(const Subject& subject, std::size_t in_all) {
  const PairedTask& task = subject.measured;
  const std::size_t from = std::max(gate::looks[1].pairs, task.pairs.size());
  if (!subject.usual_task || in_all <= from) return 0;
  return double(in_all - from) * 2 * (subject.usual_task->measured_s - task.task.measured_s) / double(task.cores);
}

}  // namespace

void ProgressForecast::expect_confirmation(std::span<Subject* const> suspects, std::span<const std::size_t> most,
                                           Deadline end) {
  for (std::size_t i = 0; i < suspects.size(); ++i) new_pairs_[suspects[i]].most = most[i];
  end_ = end;
  estimated_at_.reset();
}

const ProgressForecast::ExpectedPairs& ProgressForecast::expected_pairs(const Subject& subject) {
  const std::size_t have = subject.measured.pairs.size();
  const auto [found, is_new] = expected_.try_emplace(&subject);
  ExpectedPairs& expected = found->second;
  // After the first look, nothing new is known until the next one.
  const bool is_current = have == expected.from || (expected.from >= gate::looks.front().pairs &&
                                                    have > expected.from && have < next_look(expected.from));
  if (!is_new && is_current) return expected;
  gate::Judged judged;
  if (have > 0) {
    const gate::Contrast contrast = contrast_of(subject.measured);
    judged = gate::judge(contrast, gate::tolerance_of(rule_.policy, contrast.series, contrast.base), false);
  }
  const bool seems_changed = urgency_of(subject, judged) > 0 || gate::needs_confirmation(judged);
  return expected = {have, likely_pairs_of_looks(subject, judged, rule_), seems_changed && !subject.is_control};
}

double ProgressForecast::seconds_of_looks() {
  std::vector<ToCome> all, requested;
  double growth_s = 0;
  const auto add = [&](const PairedTask& task, std::size_t in_all) {
    const std::size_t have = task.pairs.size();
    if (in_all > have) all.push_back(to_come(task, double(in_all - have)));
    if (task.wanted > have) requested.push_back(to_come(task, double(task.wanted - have)));
  };
  for (const Subject& subject : subjects_) {
    if (!subject.measured.failure.empty()) continue;
    const ExpectedPairs& expected = expected_pairs(subject);
    const std::size_t of_looks = std::max(expected.of_looks, subject.measured.wanted);
    add(subject.measured, of_looks + (expected.seems_changed ? gate::clear_pairs(rule_.versions) : 0));
    growth_s += seconds_of_growth(subject, of_looks);
    if (subject.needs_long_run) add(subject.long_pairs, std::max<std::size_t>(1, subject.long_pairs.wanted));
  }
  end_ = budget_.likely_end(time_left(requested, true));
  return time_left(all, true) + growth_s;
}

double ProgressForecast::seconds_of_confirmation() {
  std::vector<ToCome> all;
  for (auto& [suspect, known] : new_pairs_) {
    const PairedTask& fresh = suspect->fresh;
    const std::size_t have = fresh.pairs.size();
    if (std::exchange(known.judged, have) != have) known.are_clear = is_clearly_confirmed(*suspect);
    const std::size_t in_all = known.are_clear ? fresh.wanted : known.most;
    if (fresh.failure.empty() && in_all > have) all.push_back(to_come(fresh, double(in_all - have)));
  }
  return time_left(all, true);
}

ProgressForecast::Estimate ProgressForecast::after_pair_of(const PairedTask& task) {
  // One process reports the pairs of many benchmarks at once, and each estimate looks at all of them.
  constexpr double least_interval_s = 0.05;
  if (estimated_at_ && seconds_since(launcher_, *estimated_at_) < least_interval_s) return estimate_;
  const double needed_s = new_pairs_.empty() ? seconds_of_looks() : seconds_of_confirmation();
  const double launch_s =
      task.pair_s * double(task.together * task.cores);  // A launch that has begun comes to its end.
  estimate_.left_s = std::min(needed_s, std::max(seconds_until(launcher_, end_), launch_s));
  const double spent_s = seconds_since(launcher_, start_);
  estimate_.done = std::max(estimate_.done, spent_s / (spent_s + estimate_.left_s + 1e-9));
  estimated_at_ = launcher_.now();
  return estimate_;
}

}  // namespace harness
