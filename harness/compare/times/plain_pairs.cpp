#include "harness/compare/times/plain_pairs.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <iterator>
#include <limits>
#include <utility>

#include "harness/compare/metrics/metric_declarations.h"
#include "harness/compare/times/confirmation.h"
#include "harness/compare/times/long_runs.h"
#include "harness/compare/times/paired_measurement.h"
#include "harness/compare/times/plain_runs_of_suites.h"
#include "harness/gate/plain_pair_rule.h"
#include "harness/gate/policy.h"
#include "harness/pairing/batch_length.h"
#include "harness/pairing/call_cost.h"
#include "harness/pairing/groups.h"
#include "harness/pairing/plain_pair.h"
#include "harness/pairing/server_turns.h"
#include "harness/process/starting/step_log.h"
#include "harness/text/plural.h"
#include "harness/text/step_listener.h"
#include "harness/text/text.h"

namespace harness {
namespace {

// A benchmark that fails now and then in both versions seldom does so this often in only one.
constexpr std::size_t head_failures_for_blame = 3;

// A program that takes turns, or a benchmark that would exceed its limit, has nothing to gain from a plain pair.
bool needs_plain_pair(const PairedTask& measured) {
  const Task& task = measured.task;
  if (!gets_plain_pair(task) || task.seen) return false;
  if (is_whole_program(task.base_arm->suite.kind)) return task.pairing == Pairing::twin;
  constexpr double fraction_of_limit = 0.5;
  return has_plain_run(task) && affordable_run_s(task, fraction_of_limit) >= usual_plain_run_s(*task.base_arm);
}

// Returns about how long a pair takes that ends with this one of the watched benchmarks.
double plain_pair_s(const PlainRun& run, std::size_t watched) {
  return (run.order->runs_side_by_side ? 1 : 2) * run.ends_s[watched];
}

double first_pairs_s(std::span<const PlainRun> runs) {
  double seconds = 0;
  for (const PlainRun& run : runs) seconds += plain_pair_s(run, run.ends_s.size() - 1);
  return seconds;
}

// Work for other threads would have competed with the other version for its core, and a failure may be a collision.
bool needs_all_cores(const std::array<Launch, 2>& pair) {
  return std::ranges::any_of(pair, [](const Launch& launch) {
    return launch.used_several_threads || (!launch.failure.empty() && !launch.skipped);
  });
}

class PlainPairCheck {
 public:
  PlainPairCheck(PairedResults& results, const ComparisonContext& context, const TimeLimit& limit,
                 const MeasureFurther& measure_further)
      : results_(results), context_(context), limit_(limit), measure_further_(measure_further) {}

  void run(PlainPairScope scope) {
    for (TimeState& state : results_.states) {
      if (!fails_gate(state)) continue;
      state.long_runs.lacks_plain_pair = false;
      scope.skipped = {};  // They could no longer change the result.
    }
    std::vector<PlainRun> runs = plain_runs_of(results_, scope, context_.tools.launcher.places().size());
    if (runs.empty()) return;
    StepLog::begin("plain pairs");
    check_in_own_processes();
    left_s_ = first_pairs_s(runs);
    announce_step(context_.tools.listener,
                  "running both versions as their own command would, about " + duration_text(std::max(1.0, left_s_)));
    for (PlainRun& run : runs) take_pair(run, [](const PlainBenchmark&) { return true; });
    take_long_pairs(runs);
    for (PlainRun& run : runs) {
      while (!is_over() && take_pair(run, [&](const PlainBenchmark& each) {
        return call_of(each) == gate::PlainPairCall::need_more && is_worth_more_pairs(each);
      }))
        continue;
    }
    if (!is_over()) hand_over(runs);
  }

 private:
  bool is_over() const { return results_.interruption || results_.has_failed_fast; }
  double seconds_allowed() const {
    return context_.policy.budget_s ? limit_.left_s() : std::numeric_limits<double>::infinity();
  }
  TimeState* state_of(const PlainBenchmark& benchmark) const {
    return benchmark.state ? &results_.states[*benchmark.state] : nullptr;
  }

  bool fails_gate(const TimeState& state) const {
    return is_confirmed_slower(state) &&
           shown_as(gate::decide(evidence_of(state), context_.policy, today())) == Shown::slower;
  }

  // Once the gate is red, its author would only wait for more rows to be decided.
  bool is_worth_more_pairs(const PlainBenchmark& benchmark) const {
    constexpr double max_wait_s = 5;
    const bool wants_only_answer = context_.request.kind == SessionKind::gate && !context_.request.is_thorough;
    return !wants_only_answer || benchmark.plain.pair_s * double(benchmark.plain.together) <= max_wait_s ||
           std::ranges::none_of(results_.states, [&](const TimeState& state) { return blocks_gate(state); });
  }

  bool blocks_gate(const TimeState& state) const {
    return fails_gate(state) && context_.request.broken_base.empty() &&
           gate::fails_on(context_.policy, evidence_of(state).contrast.series, Shown::slower);
  }

  // Calls `judge` with the differences of these pairs, and what's needed to compare them with the state's.
  template <class Judge>
  auto compare(const PairedTask& paired, const TimeState* state, Judge judge) const {
    const gate::Contrast contrast = contrast_of(paired);
    const gate::Judged judged =
        gate::judge(contrast, gate::tolerance_of(context_.policy, contrast.series, contrast.base), true);
    const std::vector<double> differences = long_run_differences(paired);
    const bool has_estimate = state != nullptr && std::isfinite(state->judged.judgement.estimate);
    return judge(gate::PlainPairs{differences, has_estimate ? state->judged.judgement.estimate : 0, judged.tolerance,
                                  judged.scale == stats::Scale::ratio, paired.pair_s * double(paired.together),
                                  noise_});
  }

  gate::PlainPairCall call_of(const PlainBenchmark& benchmark) const {
    const TimeState* const state = state_of(benchmark);
    if (state != nullptr && (!state->is_measurable() || fails_gate(*state))) return gate::PlainPairCall::agree;
    if (benchmark.head_failures >= head_failures_for_blame) return gate::PlainPairCall::show_slowdown;
    if (benchmark.head_failures > 0) return gate::PlainPairCall::need_more;
    if (benchmark.plain.pairs.empty() || !benchmark.plain.failure.empty()) return gate::PlainPairCall::agree;
    return compare(benchmark.plain, state, gate::judge_plain_pairs);
  }

  void store(std::array<Launch, 2> pair, const char* why) const {
    for (Launch& launch : pair) {
      if (launch.failure.empty()) set_aside(launch, Aside::apart, why);
    }
    context_.tools.store.add(context_.session.id(), pair);
  }

  // A neighbour can hide a slowdown in the short pairs and in the plain one alike, so this takes one short pair alone.
  void check_in_own_processes() {
    std::vector<std::pair<TimeState*, PairedTask>> checks;
    for (TimeState& state : results_.states) {
      const LongRunState& runs = state.long_runs;
      const PairedTask& measured = state.measured;
      if (!runs.lacks_plain_pair || !runs.is_skipped || !runs.is_isolated || measured.together == 1 ||
          is_indivisible(measured.task) || !state.is_measurable() || measured.pairs.empty())
        continue;
      PairedTask alone{.task = measured.task, .wanted = 1};
      alone.task.grouping = Grouping::never;
      checks.emplace_back(&state, std::move(alone));
    }
    std::vector<PairedTask*> tasks;
    tasks.reserve(checks.size());
    for (auto& [state, alone] : checks) tasks.push_back(&alone);
    Launcher& launcher = context_.tools.launcher;
    const Deadline end = context_.policy.budget_s ? after(launcher, limit_.left_s() * recheck_share) : Deadline::max();
    take_pairs(tasks, launcher, context_.random, end, {});
    for (auto& [state, alone] : checks) {
      if (alone.pairs.empty()) continue;
      store(alone.pairs[0], "a pair in processes of its own");
      if (compare(alone, state, gate::differ_from_short_pairs)) doubtful_.push_back(state);
    }
  }

  // Takes one pair of the chosen benchmarks. Returns false if there are none, or if it doesn't fit into the time limit.
  template <class Choose>
  bool take_pair(PlainRun& run, Choose is_chosen) {
    std::vector<PlainBenchmark*> chosen;
    std::vector<const Task*> tasks;
    double pair_s = 0;
    for (std::size_t i = 0; i < run.watched.size(); ++i) {
      PlainBenchmark& benchmark = run.watched[i];
      if (!is_chosen(benchmark)) continue;
      chosen.push_back(&benchmark);
      tasks.push_back(&benchmark.plain.task);
      pair_s = plain_pair_s(run, i);
    }
    if (chosen.empty() || pair_s > seconds_allowed()) return false;
    Tools& tools = context_.tools;
    left_s_ = std::max(left_s_, pair_s);
    tools.launcher.will_take(left_s_);
    const Deadline start = tools.launcher.now();
    const double spent_s = seconds_since(tools.launcher, start_);
    tools.listener.show(
        spent_s / (spent_s + left_s_), left_s_,
        "a plain run of " + (tasks.size() == 1 ? tasks[0]->base.name : number_of(tasks.size(), "benchmark")));
    std::vector<std::array<Launch, 2>> pairs = tools.launcher.pair_together(tasks, context_.random, {});
    if (run.order->runs_side_by_side && std::ranges::any_of(pairs, needs_all_cores)) {
      run.order->runs_side_by_side = false;
      return take_pair(run, is_chosen);
    }
    left_s_ -= pair_s;
    for (std::size_t i = 0; i < chosen.size(); ++i) {
      chosen[i]->plain.pair_s = seconds_since(tools.launcher, start) / double(chosen.size());
      chosen[i]->plain.together = chosen.size();
      add_pair(*chosen[i], std::move(pairs[i]));
      note_deviation(*chosen[i]);
    }
    noise_ = gate::noise_of_plain_pairs(deviations_);
    return true;
  }

  void add_pair(PlainBenchmark& benchmark, std::array<Launch, 2> pair) const {
    PairedTask& plain = benchmark.plain;
    const auto& [base, head] = pair;
    const bool has_only_head_failed = base.failure.empty() && !head.failure.empty() && !head.skipped;
    benchmark.head_failures = has_only_head_failed ? benchmark.head_failures + 1 : 0;
    plain.failure = base.failure.empty() ? head.failure : base.failure;
    plain.has_timed_out = std::ranges::all_of(
        pair, [&](const Launch& launch) { return was_stopped_at_limit(launch, *plain.task.base_arm); });
    if (!plain.failure.empty()) return;
    for (Launch& launch : pair) launch.round = std::int64_t(plain.pairs.size());
    if (benchmark.state) store(pair, "a plain run");
    plain.pairs.push_back(std::move(pair));
  }

  void note_deviation(const PlainBenchmark& benchmark) {
    if (!benchmark.plain.failure.empty()) return;
    compare(benchmark.plain, state_of(benchmark), [&](const gate::PlainPairs& pairs) {
      if (pairs.has_ratios) deviations_.push_back(pairs.differences.back() - pairs.short_change);
    });
  }

  // A long pair on a shared core is more precise than a plain one, and needn't run the rest of the suite.
  void take_long_pairs(std::span<PlainRun> runs) {
    for (const PlainRun& run : runs) {
      for (const PlainBenchmark& benchmark : run.watched) {
        TimeState* const state = state_of(benchmark);
        const PairedTask& plain = benchmark.plain;
        if (state == nullptr || (plain.pairs.empty() && plain.failure.empty())) continue;
        state->long_runs.lacks_plain_pair = false;
        if (plain.has_timed_out) {
          state->measured.failure = plain.failure + " (in a plain run)";
          state->measured.has_timed_out = true;
        } else if (!plain.failure.empty() || compare(plain, state, gate::differ_from_short_pairs)) {
          doubtful_.push_back(state);
        }
      }
    }
    std::vector<PairedState*> chosen;
    for (TimeState* state : doubtful_) {
      if (!state->long_runs.is_skipped) continue;
      state->long_runs.is_isolated = true;
      require_long_pair(*state);
      state->pooled.reset();
      chosen.push_back(state);
    }
    if (!chosen.empty()) measure_further_(chosen);
    for (PlainRun& run : runs) leave_out_failed(run);
  }

  // A benchmark that crashes would end the process before the later ones.
  void leave_out_failed(PlainRun& run) const {
    for (const PlainBenchmark& benchmark : run.watched) {
      const TimeState* const state = state_of(benchmark);
      if (state == nullptr || state->is_measurable()) continue;
      std::erase_if(run.order->benchmarks,
                    [&](const auto& both) { return both[0].suite_name == benchmark.listed->base.suite_name; });
    }
  }

  // Gives a skipped benchmark a state, unless it fails its calibration.
  void unskip(PlainBenchmark& benchmark) {
    results_.unskipped.push_back(*benchmark.listed);
    PairedResults more =
        calibrate_benchmarks({*benchmark.listed}, limit_.for_calibration_s(), context_.tools, context_.random);
    std::ranges::move(more.uncalibrated, std::back_inserter(results_.uncalibrated));
    if (more.states.empty()) return;
    plan_runs(more.all(), limit_.left_s());
    benchmark.state = results_.states.size();
    results_.states.push_back(std::move(more.states[0]));
    for (const auto& pair : benchmark.plain.pairs) store(pair, "a plain run");
  }

  // Lets plain pairs replace the short ones wherever they keep showing a slowdown.
  void hand_over(std::span<PlainRun> runs) {
    std::vector<std::size_t> slower;
    for (PlainRun& run : runs) {
      for (PlainBenchmark& benchmark : run.watched) {
        const gate::PlainPairCall call = call_of(benchmark);
        if (call == gate::PlainPairCall::agree) continue;
        if (!benchmark.state) unskip(benchmark);
        TimeState* const state = state_of(benchmark);
        if (state == nullptr) continue;
        if (call == gate::PlainPairCall::need_more) {
          state->long_runs.lacks_plain_pair = true;
          state->long_runs.is_left_open = !is_worth_more_pairs(benchmark);  // Otherwise, time has run out.
        } else if (benchmark.head_failures > 0) {
          state->measured.failure = "head: " + benchmark.plain.failure + " (in a plain run of its suite)";
        } else {
          replace_long_pairs(*state, std::move(benchmark.plain));
          slower.push_back(*benchmark.state);
        }
      }
    }
    std::vector<PairedState*> states;
    states.reserve(slower.size());
    for (const std::size_t i : slower) states.push_back(&results_.states[i]);
    if (!states.empty()) measure_further_(states);
  }

  static void replace_long_pairs(TimeState& state, PairedTask plain) {
    state.long_runs = {.paired = std::move(plain), .is_needed = true, .is_in_turn = true};
    state.recheck.reset();
    state.pooled.reset();
    state.far_slower_pairs = 0;
    state.is_slower_by_mean = false;
  }

  PairedResults& results_;
  const ComparisonContext& context_;
  const TimeLimit& limit_;
  const MeasureFurther& measure_further_;
  const Deadline start_ = context_.tools.launcher.now();
  std::vector<TimeState*> doubtful_;  // A single pair has disagreed with their short ones.
  double left_s_ = 0;
  std::vector<double> deviations_;  // of each benchmark's plain pairs from its short ones
  double noise_ = 0;
};

}  // namespace

bool gets_plain_pair(const Task& task) {
  const Arm& arm = *task.base_arm;
  return task.head_arm != nullptr && arm.suite.long_run_s > 0 && !is_server(task) && !arm.listing.fixed_iterations;
}

double plan_plain_pairs(PairedResults& results, PlainPairScope scope, std::size_t cores) {
  for (TimeState& state : results.states) {
    const Task& task = state.measured.task;
    if (scope.selected.empty() || !needs_plain_pair(state.measured)) continue;
    LongRunState& runs = state.long_runs;
    runs.lacks_plain_pair = true;
    // Metrics are judged by long pairs, too.
    if (!runs.is_needed || has_brief_plain_runs(*task.base_arm) || has_declared_metrics(task)) continue;
    runs.is_needed = false;
    runs.is_skipped = true;
    runs.paired = {};
  }
  return first_pairs_s(plain_runs_of(results, scope, cores));
}

void run_plain_pairs(PairedResults& results, PlainPairScope scope, const ComparisonContext& context,
                     const TimeLimit& limit, const MeasureFurther& measure_further) {
  if (!results.interruption && !results.has_failed_fast)
    PlainPairCheck(results, context, limit, measure_further).run(scope);
}

}  // namespace harness
