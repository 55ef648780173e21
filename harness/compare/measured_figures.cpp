#include "harness/compare/measured_figures.h"

#include <algorithm>

#include "harness/compare/memory/memory_comparison.h"
#include "harness/compare/times/stopping_rule.h"
#include "harness/pairing/equal_calls.h"
#include "harness/process/protocol/samples.h"
#include "harness/process/protocol/untimed.h"
#include "harness/process/starting/step_log.h"
#include "harness/text/step_listener.h"

namespace harness {
namespace {

CountResults count_instructions(const ComparisonInput& input, const MeasuredScope& scope) {
  StepLog::begin("instructions");
  const ComparisonContext& context = input.context;
  const Effort effort;
  const double limit_s = (input.is_timed() ? counting_share : 1) * scope.budget_s.value_or(0);
  return count_both({context.tools, context.session.id(), effort, context.random, limit_s, !scope.tasks.empty()},
                    context.policy, context.sides, context.request.measuring.lanes, input.listed.selection);
}

// `counted` has Valgrind's rows, which the new counts may replace.
AllocationResults count_allocations(const ComparisonInput& input, PairedResults& paired, double spent_s, double left_s,
                                    std::vector<gate::Evidence>& counted) {
  AllocationResults results;
  if (paired.has_failed_fast && !input.judges(Metric::allocations)) return results;
  StepLog::begin("allocations");
  announce_step(input.context.tools.listener, "counting allocations");
  unless_interrupted(paired.interruption, [&] {
    results = compare_allocations({paired.states, input.selected(), spent_s, left_s}, input.context, counted);
  });
  return results;
}

// A check that can fail the gate gets time even after the limit. One that only adds a remark gets a little.
double allowance_s(bool can_fail, double spent_s, double left_s) {
  constexpr double min_remark_s = 5;
  const double share_s = counting_share * spent_s;
  return can_fail ? std::max(left_s, share_s) : std::min(left_s, std::max(min_remark_s, share_s));
}

std::vector<Task> tasks_that_can_leak(std::span<const TimeState> states, Launcher& launcher) {
  std::vector<Task> tasks;
  for (const TimeState& state : states) {
    const Task& task = state.measured.task;
    if (is_program(task) || task.base.is_fresh_process || !state.measured.failure.empty()) continue;
    const CallCosts costs = estimate_call_costs(state.measured, state.long_runs.paired);
    tasks.emplace_back(task).call_cost = slower_of(costs);
    tasks.back().equal_calls = plan_equal_calls(state.measured, costs, launcher);
  }
  return tasks;
}

// These benchmarks only get the pairs that their other figures need.
void add_untimed(const std::vector<Task>& tasks, const ComparisonContext& context, const TimeLimit& limit,
                 PairedResults& paired) {
  if (tasks.empty() || paired.has_failed_fast) return;
  unless_interrupted(paired.interruption, [&] {
    PairedResults more = measure_without_times(tasks, context, limit);
    std::ranges::move(more.states, std::back_inserter(paired.states));
    std::ranges::move(more.uncalibrated, std::back_inserter(paired.uncalibrated));
  });
}

}  // namespace

bool skips_time(const Task& task, const ComparisonOptions& options) {
  if (options.skips_figure && options.skips_figure(series_of(task.head, task.head_arm->listing.lane))) return true;
  return is_untimed(task.base) && is_untimed(task.head) && task.judged_metric.empty() &&
         std::ranges::none_of(task.base.metrics, &MetricInfo::primary);
}

MeasuredFigures measure_figures(const ComparisonInput& input, const MeasuredScope& scope, const TimeLimit& limit) {
  const ComparisonContext& context = input.context;
  const Launcher& launcher = context.tools.launcher;
  MeasuredFigures figures;
  PairedResults& paired = figures.paired;
  if (input.judges(Metric::instructions)) figures.counted = count_instructions(input, scope);
  std::vector<Task> timed, untimed;
  for (const Task& task : scope.tasks) (skips_time(task, input.options) ? untimed : timed).push_back(task);
  std::vector<SkippedTask> skipped = scope.impact.skipped();
  std::erase_if(skipped, [&](const SkippedTask& each) { return skips_time(each.task, input.options); });
  const PlainPairScope plain_pair_scope{input.selected(), skipped};
  if (input.options.rule != nullptr) {
    paired = compare_by_rule(timed, context, *input.options.rule, limit, plain_pair_scope);
    add_untimed(untimed, context, limit, paired);
    if (input.is_history() && input.judges(Metric::declared))
      figures.metrics.evidence = estimate_metrics(paired.states, context.policy);
    return figures;
  }

  const Deadline start = launcher.now();
  const auto allocations = [&] {
    return count_allocations(input, paired, seconds_since(launcher, start), limit.left_s(), figures.counted.evidence);
  };
  if (input.is_timed() && (!timed.empty() || std::ranges::any_of(skipped, &SkippedTask::can_reach_change))) {
    TimeComparison times(context, limit, paired, plain_pair_scope);
    if (!timed.empty()) {  // Without tasks, there's no need for a self-check.
      times.calibrate(timed);
      if (const PairedState* slower = times.sweep_until_failure())
        unless_interrupted(paired.interruption, [&] { times.profile_early(*slower); });
      times.settle_doubts();
    }
    unless_interrupted(paired.interruption, [&] { times.add_first_loads(); });
    unless_interrupted(paired.interruption, [&] { times.check_by_plain_pairs(); });
    add_untimed(untimed, context, limit, paired);
    figures.allocations = allocations();
    times.add_long_pairs(figures.allocations.growing);  // Short pairs hide much of the cost of garbage.
    times.finish();
  } else {
    if (needs_launches(context.policy.metrics)) paired = measure_without_times(scope.tasks, context, limit);
    figures.allocations = allocations();
  }

  const auto time_for = [&](bool can_fail) {
    return paired.has_failed_fast ? 0 : allowance_s(can_fail, seconds_since(launcher, start), limit.left_s());
  };
  unless_interrupted(paired.interruption, [&] {
    if (input.is_history() && !input.judges(Metric::declared)) return;
    StepLog::begin("metrics");
    if (input.is_timed() && !context.request.metric_name.empty()) return;  // That metric has replaced the time.
    figures.metrics = compare_metrics(paired.states, input.options.shard.number <= 1 ? input.selected() : scope.tasks,
                                      context, time_for(input.judges(Metric::declared)), input.options.skips_figure);
  });
  unless_interrupted(paired.interruption, [&] {
    const bool judges_memory = watches_heap(context.policy.metrics);
    const std::vector<Task> tasks =
        judges_memory ? tasks_that_can_leak(paired.states, context.tools.launcher) : figures.allocations.retaining;
    if ((input.is_history() && !judges_memory) || tasks.empty() || time_for(judges_memory) <= 0) return;
    StepLog::begin("leaks");
    figures.heaps = compare_heaps(tasks, context, time_for(judges_memory));
  });
  return figures;
}

void unless_interrupted(std::optional<Error>& signal, const std::function<void()>& step) {
  try {
    if (!signal) step();
  } catch (const Error& error) {
    if (!error.is_interrupt()) throw;
    signal = error;
  }
}

}  // namespace harness
