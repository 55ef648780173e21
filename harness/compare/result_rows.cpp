#include "harness/compare/result_rows.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

#include "harness/compare/late_checks.h"
#include "harness/compare/memory/memory_comparison.h"
#include "harness/compare/metrics/metric_declarations.h"
#include "harness/compare/times/alignment_note.h"
#include "harness/compare/times/core_sharing_notes.h"
#include "harness/compare/times/server_checks.h"
#include "harness/compare/times/suspicious_speedups.h"
#include "harness/compare/unbuilt_webassembly.h"
#include "harness/gate/policy.h"
#include "harness/impact/changed_files.h"
#include "harness/impact/entered_functions.h"
#include "harness/impact/uncovered_functions.h"
#include "harness/model/memory_metrics.h"
#include "harness/model/notices.h"
#include "harness/process/starting/step_log.h"
#include "harness/stats/pair_values.h"
#include "harness/text/step_listener.h"
#include "harness/versions/benchmark_selection.h"
#include "harness/versions/debug_builds.h"
#include "harness/versions/missing_data.h"
#include "harness/versions/stale_builds.h"

namespace harness {
namespace {

// Go reports a benchmark that never loops, such as one whose list of inputs is empty, as a billion operations that took
// almost no time. Work that is done only once looks alike, so a change that was found is still reported.
void skip_empty_benchmarks(std::vector<gate::Evidence>& all, std::span<const Task> tasks, const Policy& policy) {
  const auto is_empty = [](const Benchmark& benchmark) { return benchmark.about_s > 0 && benchmark.about_s < 1e-12; };
  for (const Task& task : tasks) {
    if (!is_empty(task.base) || !is_empty(task.head)) continue;
    for (gate::Evidence& evidence : all) {
      if (evidence.contrast.series.benchmark != task.base.name || evidence.obstacle) continue;
      if (gate::decide(evidence, policy, today()).verdict != VerdictKind::same) continue;
      evidence = unmeasured(task, {VerdictKind::skipped, "it's empty: its operations take no time in either version"});
    }
  }
}

void add_row_of_time(const ComparisonContext& context, const ImpactAnalysis& impact, const TimeState& state,
                     ResultRows& rows) {
  const PairedTask& measured = state.measured;
  gate::Evidence& evidence = rows.evidence.emplace_back(evidence_of(state));
  evidence.changed_functions = context.sides.edited.likeliest_first(impact.changed_functions(measured.task));
  evidence.other_metrics = stats::other_metrics(measured.pairs);
  if (!state.steps.empty()) rows.steps.push_back(fmt::format("{}: {}", state.name(), fmt::join(state.steps, "; ")));
  rows.notes.add(check_server(evidence, measured, context.policy));
  unless_interrupted(rows.signal, [&] {
    rows.notes.add(check_suspicious_speedup(evidence, measured.task, measured.pairs, context.sides, context.policy,
                                            context.tools.launcher));
  });
  if (const auto note = alignment_note(state, evidence.changed_functions)) rows.notes.add(*note);
}

ResultRows rows_of_figures(const ComparisonInput& input, const MeasuredScope& scope, const MeasuredFigures& figures) {
  const PairedResults& paired = figures.paired;
  const bool judges_memory = measures_memory(input.context.policy.metrics);
  ResultRows rows{scope.unmatched, scope.notes, scope.coverage_notes, paired.interruption};
  rows.notes.add(paired.diagnostics);
  rows.notes.add(figures.counted.findings);
  const auto add = [&](const std::vector<gate::Evidence>& more) {
    rows.evidence.insert(rows.evidence.end(), more.begin(), more.end());
  };
  add(paired.uncalibrated);
  for (const TimeState& state : paired.states) {
    // If the time isn't requested, a benchmark only gets its row for having no pairs.
    const bool has_pairs = state.measured.failure.empty() && !state.measured.pairs.empty();
    const Task& task = state.measured.task;
    if (!has_pairs || (input.is_timed() && !skips_time(task, input.options))) {
      add_row_of_time(input.context, scope.impact, state, rows);
    } else if (input.is_timed() && !(input.judges(Metric::declared) && has_declared_metrics(task))) {
      rows.evidence.push_back(
          unmeasured(task, {VerdictKind::skipped, "it's tagged untimed, and no declared metric is judged"}));
    }
  }
  if (judges_memory) add(judge_memory(paired.states, input.context.policy));
  for (const MetricResults* results : {&figures.metrics, &figures.heaps.rows}) {
    add(results->evidence);
    rows.notes.add(results->findings);
  }
  for (const gate::Evidence& unchanged : scope.impact.evidence()) {
    const Series& series = unchanged.contrast.series;
    const auto is_it = [&](const Task& task) {
      return task.base.name == series.benchmark && task.base_arm->listing.lane == series.lane;
    };
    if (std::ranges::none_of(paired.unskipped, is_it)) rows.evidence.push_back(unchanged);
  }
  // A benchmark that turned out to be affected may well have run those functions.
  if (!paired.unskipped.empty()) {
    for (const Finding& note : std::exchange(rows.coverage_notes, {})) std::erase(rows.notes.findings, note);
  }
  add(figures.counted.evidence);
  rows.notes.add(figures.allocations.findings);
  if (figures.heaps.coverage_note) rows.notes.add(rows.coverage_notes.emplace_back(*figures.heaps.coverage_note));
  if (watches_heap(input.context.policy.metrics) && !rows.signal && !input.is_history() &&
      std::ranges::all_of(decide_each(rows.evidence, input.context.policy), is_unchecked_memory)) {
    std::vector<Finding> reasons = figures.heaps.rows.findings;
    if (figures.heaps.coverage_note) reasons.push_back(*figures.heaps.coverage_note);
    throw Error(Exit::usage, (reasons.empty() ? notices::no_program_to_weigh("") : reasons[0]).text, Setting::metrics);
  }
  if (const auto busy = busy_cores_note(paired.states, paired.others_share)) rows.notes.add(*busy);
  return rows;
}

// An old version that's built for debugging would hide any slowdown, so it's checked, too.
std::vector<Finding> find_debug_builds(const VersionPair& sides, std::span<const Task> tasks) {
  std::vector<Finding> findings;
  std::set<std::string> suites;
  for (const Task& task : tasks) {
    if (!suites.insert(task.head_arm->suite.name).second) continue;
    std::optional<Finding> finding = find_debug_build(sides.head, *task.head_arm);
    if (!finding) finding = find_debug_build(sides.base, *task.base_arm, "in the old version, ");
    if (finding) findings.push_back(*finding);
  }
  return findings;
}

// Rules out that the versions were built wrongly, or used each other's files. That may change a row.
void check_versions(const ComparisonInput& input, std::span<const Task> measured, std::span<const Verdict> verdicts,
                    ResultRows& rows) {
  const ComparisonContext& context = input.context;
  const auto blocks_if_unsure = [&](const Verdict& v) {
    return gate::fails_on(context.policy, v.series, Shown::unsure);
  };
  StepLog::begin("builds");
  if (context.request.kind == SessionKind::gate || input.is_history())
    rule_out_stale_builds(context.sides, verdicts, context.tools.listener,
                          input.is_history() || std::ranges::any_of(verdicts, blocks_if_unsure));
  StepLog::begin("checks");
  rows.notes.add(
      run_late_checks({context.sides, input.listed.base_arms, input.listed.head_arms, input.selected(),
                       input.is_timed() ? measured : std::span(input.selected()), rows.evidence, context.policy},
                      context.tools));
  check_repairs(rows.evidence, input.selected(), context.sides);
  rows.notes.add(find_debug_builds(context.sides, input.selected()));
}

// Says what a pass doesn't cover. Searching for functions that no benchmark times may take `search_s`.
void add_coverage(const ComparisonInput& input, const MeasuredScope& scope, std::span<const Verdict> verdicts,
                  double search_s, ResultRows& rows) {
  const VersionPair& sides = input.context.sides;
  const bool has_slowdown = std::ranges::any_of(verdicts, [](auto& v) { return v.verdict == VerdictKind::slower; });
  if (scope.ungated && !has_slowdown) rows.notes.add(rows.coverage_notes.emplace_back(*scope.ungated));
  if (!input.is_whole()) return;
  if (input.is_timed() && input.options.rule == nullptr && !has_slowdown) {
    StepLog::begin("untimed functions");
    announce_step(input.context.tools.listener, "looking for changed functions that no benchmark runs");
    for (const Finding& note :
         find_untimed_functions(sides, scope.impact, scope.tasks, input.context.tools.launcher, search_s))
      rows.notes.add(rows.coverage_notes.emplace_back(note));
  }
  rows.changed_files = account_for_changes(sides.base, sides.head, input.selected(), scope.tasks);
  if (const auto note = find_unbuilt_webassembly(sides.head, rows.changed_files))
    rows.notes.add(rows.coverage_notes.emplace_back(*note));
}

}  // namespace

ResultRows collect_rows(const ComparisonInput& input, const MeasuredScope& scope, const MeasuredFigures& figures,
                        double measuring_s, double left_s) {
  constexpr double min_search_s = 10, max_search_s = 40;  // The search can only add a note.
  StepLog::begin("checks");
  announce_step(input.context.tools.listener, "checking the results");
  ResultRows rows = rows_of_figures(input, scope, figures);
  unless_interrupted(rows.signal, [&] {
    skip_empty_benchmarks(rows.evidence, input.selected(), input.context.policy);
    locate(rows.evidence, input.listed.head_arms, input.context.sides.renames);
    const std::vector<Verdict> verdicts = decide_each(rows.evidence, input.context.policy);
    check_versions(input, scope.tasks, verdicts, rows);
    add_coverage(input, scope, verdicts, std::clamp(std::min(measuring_s, left_s), min_search_s, max_search_s), rows);
  });
  return rows;
}

std::vector<Verdict> decide_each(std::span<const gate::Evidence> evidence, const Policy& policy) {
  std::vector<Verdict> verdicts;
  for (const gate::Evidence& one : evidence) verdicts.push_back(gate::decide(one, policy, today()));
  return verdicts;
}

}  // namespace harness
