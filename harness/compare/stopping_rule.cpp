#include "harness/compare/stopping_rule.h"

#include <algorithm>
#include <cmath>

#include "harness/compare/core_sharing_notes.h"
#include "harness/compare/launch_buffer.h"
#include "harness/compare/long_runs.h"
#include "harness/pairing/deferred.h"
#include "harness/stats/summary.h"

namespace harness {
namespace {

constexpr std::size_t exact_pairs = 2;  // enough to see whether a size or count is reproducible

void judge(BenchmarkState& state, const StoppingRule& rule, std::size_t benchmarks, bool final) {
  if (state.measured.pairs.empty()) return;
  const gate::Contrast contrast = contrast_of(state.measured);
  state.tolerance = gate::Tolerance(rule.tolerance, true);
  state.judged = gate::judge(contrast, state.tolerance, true);
  gate::Judged& judged = state.judged;
  const bool has_answer = judged.judgement.error == 0;  // the values are exact, or can't be compared
  if (has_answer) return;
  if (judged.differences.size() < rule.fewest_pairs && !final) {
    judged.judgement.call = gate::Call::open;
    return;
  }
  double unit = 1;
  if (judged.scale == stats::Scale::difference) {
    unit = std::abs(stats::median(contrast.base));
    if (unit == 0) return;
  }
  std::vector<double> relative_differences;
  for (const double difference : judged.differences) relative_differences.push_back(difference / unit);
  gate::Judgement judgement = rule.judge(relative_differences, benchmarks, final);
  for (double* value : {&judgement.lo, &judgement.estimate, &judgement.hi, &judgement.spread}) *value *= unit;
  judged.judgement = judgement;
  if (judgement.call != gate::Call::faster) return;
  state.recheck = gate::ConfirmationResult{.confirmation = {judgement.lo, judgement.estimate, judgement.hi, 0},
                                           .adjusted_p = 0,
                                           .pairs = relative_differences.size(),
                                           .is_first_look = true};
}

// Adds one pair per core, or an eighth of the pairs so far if that's more, because by then a single pair changes
// little.
std::size_t next_pairs(std::size_t pairs_done, std::size_t min_pairs, std::size_t cores) {
  return std::max(min_pairs, pairs_done + std::max(cores, pairs_done / 8));
}

// The next look may not be the last one, so the displayed estimate allows for more pairs.
std::size_t expected_pairs(std::size_t wanted, const StoppingRule& rule) {
  return rule.usual_pairs == 0 ? rule.fewest_pairs : std::max(rule.usual_pairs, wanted + wanted / 2);
}

// Returns false if the deadline came first.
bool measure_until_decided(std::span<BenchmarkState* const> undecided, std::size_t benchmarks, Launcher& launcher,
                           Random& random, const StoppingRule& rule, Deadline deadline, const PairEvent& on_progress) {
  std::vector<PairedTask*> tasks;
  for (BenchmarkState* state : undecided) {
    PairedTask& task = state->measured;
    task.wanted = task.task.seen ? 1 : exact_pairs;
    task.expected = task.task.seen ? 1 : expected_pairs(task.wanted, rule);
    tasks.push_back(&task);
  }
  const OnPair on_pair = progress_callback(tasks, on_progress, &launcher, deadline);
  const std::size_t cores = launcher.places().size();
  bool in_time = true;
  for (bool any_undecided = true; any_undecided;) {
    in_time = take_pairs(tasks, launcher, random, deadline, on_pair);
    any_undecided = false;
    for (BenchmarkState* state : undecided) {
      PairedTask& task = state->measured;
      const bool was_settled = task.wanted == 0;
      if (was_settled || !task.failure.empty()) continue;
      judge(*state, rule, benchmarks, !in_time);
      const bool wants_more = in_time && state->judged.judgement.call == gate::Call::open;
      task.wanted = wants_more ? next_pairs(task.pairs.size(), rule.fewest_pairs, cores) : 0;
      task.expected = wants_more ? expected_pairs(task.wanted, rule) : 0;
      any_undecided |= wants_more;
    }
  }
  return in_time;
}

void take_long_pairs(std::span<BenchmarkState* const> states, Launcher& launcher, Random& random, Deadline deadline,
                     const PairEvent& on_progress) {
  const PairEvent on_long_pair = [&](const PairedTask& task, std::span<const Launch> pair, double done, double left_s) {
    if (on_progress) on_progress(task, stored_long_pair(pair), done, left_s);
  };
  while (true) {
    std::vector<PairedTask*> tasks;
    for (BenchmarkState* state : states) {
      const std::size_t more = check_long_runs(*state);
      state->long_pairs.wanted = state->long_pairs.pairs.size() + more;
      if (more > 0) tasks.push_back(&state->long_pairs);
    }
    if (tasks.empty() || launcher.now() >= deadline) return;
    take_pairs(tasks, launcher, random, deadline, progress_callback(tasks, on_long_pair, &launcher, deadline));
  }
}

}  // namespace

void run_by_rule(std::span<BenchmarkState> states, Launcher& launcher, Random& random, const StoppingRule& rule,
                 Deadline deadline, const PairEvent& on_progress) {
  std::vector<BenchmarkState*> undecided;
  for (BenchmarkState& state : states) undecided.push_back(&state);
  while (!undecided.empty() &&
         measure_until_decided(undecided, states.size(), launcher, random, rule, deadline, on_progress)) {
    take_long_pairs(undecided, launcher, random, deadline, on_progress);
    // Benchmarks whose pairs were replaced by long runs have to be measured again.
    std::erase_if(undecided,
                  [](const BenchmarkState* s) { return !s->measured.pairs.empty() || !s->measured.failure.empty(); });
  }
}

PairedResults compare_by_rule(std::vector<Task> tasks, const ComparisonContext& context, const StoppingRule& rule,
                              const TimeLimit& limit) {
  Tools& tools = context.tools;
  PairedResults results = calibrate_benchmarks(std::move(tasks), limit.for_trials_s(), tools, context.random);
  isolate_long_runs_if_affordable(results.states, limit.left_s());
  for (BenchmarkState& state : results.states) plan_long_run(state);
  LaunchBuffer buffer(tools.store);
  const PairEvent on_progress = [&](const PairedTask& task, std::span<const Launch> pair, double done, double left_s) {
    buffer.add(context.session.id(), pair);
    tools.launcher.will_take(left_s);
    tools.listener.show(done, left_s, task.name());
  };
  Deferred final_flush;
  final_flush.set([&] { buffer.store(); });
  finishing(final_flush, [&] {
    run_by_rule(results.states, tools.launcher, context.random, rule, after(tools.launcher, limit.left_s()),
                on_progress);
  });
  results.diagnostics.add(core_sharing_notes(results.states));
  return results;
}

}  // namespace harness
