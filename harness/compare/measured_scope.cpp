#include "harness/compare/measured_scope.h"

#include <algorithm>

#include "harness/compare/metrics/metric_declarations.h"
#include "harness/compare/shard_assignment.h"
#include "harness/compare/ungated_benchmarks.h"
#include "harness/impact/code_identities.h"
#include "harness/impact/uncovered_functions.h"
#include "harness/process/starting/step_log.h"
#include "harness/text/step_listener.h"
#include "harness/versions/benchmark_selection.h"
#include "harness/versions/file_footprints.h"
#include "harness/versions/missing_data.h"
#include "harness/versions/version_isolation.h"

namespace harness {
namespace {

// Stores the code identities of both builds, and drops the benchmarks that can't reach any change.
std::vector<Finding> skip_unreachable(const ComparisonInput& input, std::vector<Task>& tasks, ImpactAnalysis& impact) {
  const Request& request = input.context.request;
  const VersionPair& sides = input.context.sides;
  if (!request.pair.empty()) return {};
  const bool is_recorded = input.options.has_code_records || request.base.kind == Source::Kind::ref;
  BuildCode base = is_recorded ? BuildCode(sides.base) : code_in_place(sides.base);
  BuildCode head = is_recorded ? BuildCode(sides.head) : code_in_place(sides.head);
  if (!is_recorded) {  // Commits need trials for that, so run_late_checks() stores theirs.
    keep_code(input.context.tools.store, sides.base.build, base, tasks, Side::base);
    keep_code(input.context.tools.store, sides.head.build, head, tasks, Side::head);
  } else if (needs_launches(input.context.policy.metrics) && !request.all) {
    return impact.leave_out(tasks, {std::move(base), std::move(head)});
  }
  return {};
}

// Without the metric `time`, a benchmark only needs pairs for its memory or its declared metrics.
void skip_without_figures(const ComparisonInput& input, std::vector<Task>& tasks) {
  if (input.options.rule != nullptr || input.is_timed() || watches_heap(input.context.policy.metrics)) return;
  std::erase_if(tasks,
                [&](const Task& task) { return !input.judges(Metric::declared) || !has_declared_metrics(task); });
}

// Surveys the benchmarks that will be measured, unless their listing has run them. The same runs show that each version
// keeps to its own files, and calibrate the pairs.
void complete_survey(const ComparisonInput& input, std::vector<Task>& tasks) {
  const VersionPair& sides = input.context.sides;
  Tools& tools = input.context.tools;
  if (!sides.head.footprints || !sides.head.footprints->origin) return;  // These aren't two different commits.
  const std::size_t cores = std::min(tools.launcher.untimed_places().size(), input.max_cores());
  std::vector<Task> unseen = input.is_timed() ? tasks : input.selected();
  std::erase_if(unseen, [&](const Task& task) {
    return sides.base.footprints->surveyed(*task.base_arm, task.base) != nullptr &&
           sides.head.footprints->surveyed(*task.head_arm, task.head) != nullptr;
  });
  trace_briefly(sides, unseen, cores, tools.listener);
  check_isolation_again(sides, input.selected(), true);
  const auto calibration_of = [](const Version& version, const Arm& arm, const Benchmark& benchmark) {
    const Footprint* const run = version.footprints->known(arm, benchmark);
    const bool has_one = run != nullptr && run->calibrations.contains(benchmark.suite_name);
    return has_one ? &run->calibrations.at(benchmark.suite_name) : nullptr;
  };
  for (Task& task : tasks)
    task.surveyed = {calibration_of(sides.base, *task.base_arm, task.base),
                     calibration_of(sides.head, *task.head_arm, task.head)};
}

// Neither a trial nor a measurement may find what the other has left in a tree.
void reset_versions(const VersionPair& sides, const ListedVersions& listed) {
  refuse_missing_data(sides, listed.base_arms, listed.head_arms);
  for (const Version* side : {&sides.base, &sides.head}) {
    if (side->footprints) side->footprints->restore();
  }
}

}  // namespace

MeasuredScope find_scope(const ComparisonInput& input) {
  const ComparisonContext& context = input.context;
  Tools& tools = context.tools;
  MeasuredScope scope{.tasks = input.selected(),
                      .impact = ImpactAnalysis(context.policy.tolerance),
                      .unmatched = input.listed.matched.unmatched,
                      .notes = {input.listed.matched.findings},
                      .ungated = find_ungated_benchmarks(input.listed, context.request)};
  StepLog::begin("comparing code");
  announce_step(tools.listener, "comparing the code of both versions");
  scope.notes.add(skip_unreachable(input, scope.tasks, scope.impact));
  skip_without_figures(input, scope.tasks);
  // Shards are assigned before anything runs: a benchmark may run different functions on another machine, and all
  // machines have to reach the same assignment.
  if (input.options.shard.of > 1) {
    for (const Task& task : remove_other_shards(scope.tasks, input.options.shard))
      scope.unmatched.push_back(
          unmeasured(task, {VerdictKind::missing, "the part that has it did not report", Unmeasured::no_time}));
  }

  const Deadline trials_start = tools.launcher.now();
  StepLog::begin("survey");
  scope.impact.survey(scope.tasks, tools, input.max_cores());
  StepLog::begin("trials");
  scope.notes.add(scope.impact.leave_out_unentered(
      scope.tasks, tools, context.random, TimeLimit::for_impact_trials_s(context.policy.budget_s), input.max_cores()));
  scope.budget_s = TimeLimit::after_entering_s(context.policy.budget_s, seconds_since(tools.launcher, trials_start));

  // A benchmark that is new, or that a filter leaves out, may well run the functions that seem uncovered.
  const bool covers_all =
      input.is_whole() && scope.unmatched.empty() && context.request.measuring.filter.patterns().empty();
  if (input.is_timed() && covers_all && !input.selected().empty())
    scope.coverage_notes =
        find_uncovered_functions(context.sides.edited, scope.impact, scope.tasks, scope.ungated.has_value());
  scope.notes.add(scope.coverage_notes);

  StepLog::begin("survey");
  complete_survey(input, scope.tasks);
  reset_versions(context.sides, input.listed);
  return scope;
}

}  // namespace harness
