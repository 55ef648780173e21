#include "harness/compare/runner.h"

#include <algorithm>
#include <cmath>
#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <utility>
#include <vector>

#include "harness/compare/confirmation.h"
#include "harness/compare/long_runs.h"
#include "harness/compare/sequential_test.h"
#include "harness/compare/time_budget.h"
#include "harness/compare/unmeasured_reasons.h"
#include "harness/gate/policy.h"
#include "harness/gate/settle.h"
#include "harness/gate/work_per_operation.h"
#include "harness/pairing/time_left.h"
#include "harness/runs/work_normalisation.h"
#include "harness/versions/benchmark_selection.h"

namespace harness {
namespace {

// Predicts the remaining time of a session. It only observes, and never affects what is measured.
class ProgressForecast {
 public:
  struct Estimate {
    double done = 0;  // a fraction, which never decreases
    double left_s = 0;
  };

  // The arguments must outlive the forecast.
  ProgressForecast(std::span<const BenchmarkState> states, const Launcher& launcher, const SessionRule& rule,
                   const TimeBudget& budget)
      : states_(states), launcher_(launcher), rule_(rule), budget_(budget) {}

  // From now on, only the suspects are measured: up to `max_pairs` pairs each, until `end`.
  void expect_confirmation(std::span<BenchmarkState* const> suspects, std::span<const std::size_t> max_pairs,
                           Deadline end);

  Estimate after_pair_of(const PairedTask& task);

 private:
  // How many pairs a benchmark will probably have in the end, predicted when it had `predicted_at` pairs.
  struct ExpectedPairs {
    std::size_t predicted_at = 0, to_decide = 0;
    bool seems_changed = false;
  };
  struct NewPairs {
    std::size_t max_pairs = 0, judged = 0;
    bool all_agree = true;  // the first `judged` pairs all agree
  };
  const ExpectedPairs& expected_pairs(const BenchmarkState& state);
  double remaining_test_s();
  double remaining_confirmation_s();

  const std::span<const BenchmarkState> states_;
  const Launcher& launcher_;
  const SessionRule& rule_;
  const TimeBudget& budget_;
  const Deadline start_ = launcher_.now();
  std::map<const BenchmarkState*, ExpectedPairs> expected_;
  std::map<const BenchmarkState*, NewPairs> new_pairs_;
  Deadline end_ = {};
  std::optional<Deadline> estimated_at_;
  Estimate estimate_;
};

std::size_t likely_pairs_to_decide(const BenchmarkState& state, const gate::Judged& judged, const SessionRule& rule) {
  constexpr std::size_t min_pairs_for_noise = 4;  // enough for a rough estimate of the noise
  const std::size_t pairs_done = state.measured.pairs.size(), first = gate::looks.front().pairs;
  std::size_t next = pairs_done + pairs_until_next_look(state, judged, rule);
  if (next == pairs_done) return pairs_done;
  const double change_size = std::abs(judged.judgement.estimate), tolerance = judged.tolerance;
  double needed = state.usual_pairs;
  if (pairs_done >= (needed > 0 ? first : min_pairs_for_noise)) {
    const double width_ratio = excess_width(state, judged, rule);
    needed = std::max(gate::expected_pairs(judged.judgement.spread, std::max(change_size, tolerance)),
                      double(pairs_done) * width_ratio * width_ratio);
  }
  // At the first look, the confidence interval spans all pairs, so a single outlier leaves the benchmark undecided.
  const auto exceeds_tolerance = [&](double difference) { return std::abs(difference) >= tolerance; };
  if (pairs_done < first && change_size < tolerance && std::ranges::any_of(judged.differences, exceeds_tolerance))
    next = next_look(next);
  return std::size_t(std::clamp(needed, double(next), double(gate::looks.back().pairs)));
}

// Returns the extra seconds that later looks take because their batches are longer than the latest pair's.
double extra_seconds_for_longer_batches(const BenchmarkState& state, std::size_t total_pairs) {
  const PairedTask& task = state.measured;
  const std::size_t short_pairs = std::max(gate::looks[1].pairs, task.pairs.size());
  if (!state.usual_task || total_pairs <= short_pairs) return 0;
  return double(total_pairs - short_pairs) * 2 * (state.usual_task->measured_s - task.task.measured_s) /
         double(task.cores);
}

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
  // After the first look, nothing new is known until the next look.
  const bool is_current = pairs_done == expected.predicted_at ||
                          (expected.predicted_at >= gate::looks.front().pairs && pairs_done > expected.predicted_at &&
                           pairs_done < next_look(expected.predicted_at));
  if (!is_new && is_current) return expected;
  gate::Judged judged;
  if (pairs_done > 0) {
    const gate::Contrast contrast = contrast_of(state.measured);
    judged = gate::judge(contrast, gate::tolerance_of(rule_.policy, contrast.series, contrast.base), false);
  }
  const bool seems_changed = urgency_of(state, judged) > 0 || gate::needs_confirmation(judged);
  return expected = {pairs_done, likely_pairs_to_decide(state, judged, rule_), seems_changed && !state.is_control};
}

double ProgressForecast::remaining_test_s() {
  std::vector<RemainingWork> all, requested;
  double growth_s = 0;
  const auto add = [&](const PairedTask& task, std::size_t total_pairs) {
    const std::size_t pairs_done = task.pairs.size();
    if (total_pairs > pairs_done) all.push_back(remaining_work(task, double(total_pairs - pairs_done)));
    if (task.wanted > pairs_done) requested.push_back(remaining_work(task, double(task.wanted - pairs_done)));
  };
  for (const BenchmarkState& state : states_) {
    if (!state.measured.failure.empty()) continue;
    const ExpectedPairs& expected = expected_pairs(state);
    const std::size_t to_decide = std::max(expected.to_decide, state.measured.wanted);
    const std::size_t to_confirm = expected.seems_changed ? gate::clear_pairs(rule_.versions) : 0;
    add(state.measured, to_decide + to_confirm - std::min(to_confirm, state.fresh.pairs.size()));
    if (!needs_no_longer_batches(state, rule_)) growth_s += extra_seconds_for_longer_batches(state, to_decide);
    if (state.needs_long_run) add(state.long_pairs, std::max<std::size_t>(1, state.long_pairs.wanted));
  }
  end_ = budget_.likely_end(time_left(requested, true));
  return time_left(all, true) + growth_s;
}

double ProgressForecast::remaining_confirmation_s() {
  std::vector<RemainingWork> all;
  for (auto& [suspect, progress] : new_pairs_) {
    const PairedTask& fresh = suspect->fresh;
    const std::size_t pairs_done = fresh.pairs.size();
    if (std::exchange(progress.judged, pairs_done) != pairs_done) progress.all_agree = is_clearly_confirmed(*suspect);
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

// Measures the pairs that the sequential test requests and the time budget grants, and reports the progress.
class Runner {
 public:
  Runner(std::span<BenchmarkState> states, Launcher& launcher, Random& random, const SessionRule& rule,
         const SessionEvents& events)
      : states_(states), launcher_(launcher), random_(random), rule_(rule), events_(events) {
    for (BenchmarkState& state : states_) short_pairs_.push_back(&state.measured);
  }

  void run() {
    if (launcher_.measures()) take_looks();
    for (BenchmarkState& state : states_) judge_pairs(state, rule_, true);
    if (launcher_.measures()) {
      check_suspects_with_long_runs();
      confirm();
    } else {
      settle_recorded_suspects(states_, rule_);
    }
  }

 private:
  void take_looks() {
    while (true) {
      rescale_planned_costs(short_pairs_);
      const std::vector<PairRequest> requests = next_requests();
      const std::optional<TimeGrant> grant = budget_.grant(requests, !suspects_among(states_).empty());
      if (!grant) return;
      take(with_free_confirmations(states_, grant->requests), grant->until, events_.looked);
    }
  }

  std::vector<PairRequest> next_requests() {
    std::vector<PairRequest> requests;
    for (BenchmarkState& state : states_) {
      judge_pairs(state, rule_, false);
      const auto next_pairs = [&] { return pairs_until_next_look(state, state.judged, rule_); };
      if (const std::size_t pairs = next_pairs() == 0 ? check_long_runs(state) : 0; pairs > 0) {
        requests.push_back({&state, &state.long_pairs, pairs});
      } else if (next_pairs() > 0) {
        if (!needs_no_longer_batches(state, rule_)) grow_batches(state);
        requests.push_back({&state, &state.measured, next_pairs()});
      }
    }
    return requests;
  }

  void check_suspects_with_long_runs() {
    const Deadline end = budget_.likely_end(0);
    const std::vector<PairRequest> requests =
        missing_long_pairs(suspects_among(states_), seconds_until(launcher_, end));
    if (!requests.empty()) take(requests, end, events_.looked);
    for (const PairRequest& request : requests) check_long_runs(*request.state);
    flag_contradicted_slowdowns(states_);
  }

  void confirm() {
    const std::vector<BenchmarkState*> suspects = suspects_among(states_);
    if (suspects.empty()) return;
    is_confirming_ = true;
    const Deadline end = budget_.likely_end(0);
    const std::vector<std::size_t> max_pairs = plan_confirmation(suspects, rule_, seconds_until(launcher_, end));
    const std::size_t pairs_if_all_agree = gate::clear_pairs(rule_.versions * suspects.size());
    if (events_.will_recheck) events_.will_recheck(suspects);
    forecast_.expect_confirmation(suspects, max_pairs, end);
    std::vector<PairRequest> first_requests, extra_requests;
    for (std::size_t i = 0; i < suspects.size(); ++i) {
      PairedTask& fresh = suspects[i]->fresh;
      const std::size_t wanted = std::min(max_pairs[i], pairs_if_all_agree);
      if (wanted > fresh.pairs.size()) first_requests.push_back({suspects[i], &fresh, wanted - fresh.pairs.size()});
      report_free_pairs(fresh);
    }
    if (take(first_requests, end, events_.rechecked)) {
      for (std::size_t i = 0; i < suspects.size(); ++i) {
        PairedTask& fresh = suspects[i]->fresh;
        if (max_pairs[i] > fresh.pairs.size() && fresh.failure.empty() && !is_clearly_confirmed(*suspects[i]))
          extra_requests.push_back({suspects[i], &fresh, max_pairs[i] - fresh.pairs.size()});
      }
      take(extra_requests, end, events_.rechecked);
    }
    settle_suspects(suspects, rule_);
  }

  // Pairs from with_free_confirmations() are reported late, because they belong to the confirmation's session.
  void report_free_pairs(const PairedTask& fresh) {
    if (fresh.pairs.empty() || !events_.rechecked) return;
    const auto [done, left_s] = forecast_.after_pair_of(fresh);
    for (const auto& pair : fresh.pairs) events_.rechecked(fresh, pair, done, left_s);
  }

  // Returns false if the deadline came first.
  bool take(std::span<const PairRequest> requests, Deadline deadline, const PairEvent& event) {
    std::vector<PairedTask*> tasks;
    std::set<const PairedTask*> long_pairs, free_pairs;
    for (const PairRequest& request : requests) {
      request.task->wanted = request.task->pairs.size() + request.pairs;
      tasks.push_back(request.task);
      if (request.task == &request.state->long_pairs) long_pairs.insert(request.task);
      if (request.task == &request.state->fresh && !is_confirming_) free_pairs.insert(request.task);
    }
    const OnPair report = [&](PairedTask& current, std::span<const Launch> pair) {
      if (free_pairs.contains(&current)) return;
      rescale_planned_costs(short_pairs_);
      const auto [done, left_s] = forecast_.after_pair_of(current);
      if (!long_pairs.contains(&current)) return event(current, pair, done, left_s);
      event(current, stored_long_pair(pair), done, left_s);
    };
    const bool is_in_time = take_pairs(tasks, launcher_, random_, deadline, event ? report : OnPair());
    for (PairedTask* task : tasks) task->wanted = task->pairs.size();
    return is_in_time;
  }

  const std::span<BenchmarkState> states_;
  std::vector<PairedTask*> short_pairs_;
  Launcher& launcher_;
  Random& random_;
  const SessionRule& rule_;
  const SessionEvents& events_;
  bool is_confirming_ = false;
  TimeBudget budget_{launcher_, rule_};
  ProgressForecast forecast_{states_, launcher_, rule_, budget_};
};

// Checks whether an operation handles more or less data than in the old version. One pair suffices, because the amount
// is the same in all pairs.
gate::ChangedWork changed_work_of(const PairedTask& task) {
  gate::Work base, head;
  if (task.pairs.empty()) return {};
  gate::add_work(task.pairs[0][0], base);
  gate::add_work(task.pairs[0][1], head);
  return gate::changed_work(base, head);
}

}  // namespace

void run_session(std::span<BenchmarkState> states, Launcher& launcher, Random& random, const SessionRule& rule,
                 const SessionEvents& events) {
  Runner(states, launcher, random, rule, events).run();
}

gate::Evidence evidence_of(const BenchmarkState& state) {
  const PairedTask& task = state.measured;
  if (!task.failure.empty() || task.pairs.empty()) return unmeasured(task.task, why_no_pairs(task));
  std::string remark = method_note(state);
  if (!state.remark.empty()) remark += (remark.empty() ? "" : "; ") + state.remark;
  for (const Finding& finding : findings_of(changed_work_of(task)))
    remark += (remark.empty() ? "" : "; ") + finding.text;
  return {.contrast = contrast_of(task),
          .judged = state.judged,
          .tolerance = state.tolerance.share,
          .pairing = task.task.pairing,
          .recheck = state.recheck,
          .remark = std::move(remark),
          .layout_spread = state.layout_spread,
          .does_same_work = state.does_same_work,
          .lacks_long_run = state.needs_long_run,
          .long_run_contradiction = state.long_run_contradiction};
}

std::size_t first_look_of(const Task& task) { return task.seen ? 1 : gate::looks.front().pairs; }

gate::Contrast contrast_of(const PairedTask& task) {
  gate::Contrast values = primary_values(task);
  const double growth = gate::growth(values.series, changed_work_of(task));
  for (double& head : values.head) head /= growth;
  for (auto& [base, head] : values.compared) head /= growth;
  return values;
}

}  // namespace harness
