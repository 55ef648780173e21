#include "harness/compare/metrics/metric_comparison.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <regex>
#include <set>
#include <tuple>

#include "harness/compare/metrics/metric_declarations.h"
#include "harness/compare/metrics/shared_pairs.h"
#include "harness/compare/times/long_runs.h"
#include "harness/compare/times/overruled_slowdowns.h"
#include "harness/model/notice.h"
#include "harness/pairing/equal_calls.h"
#include "harness/process/adapter.h"
#include "harness/stats/summary.h"
#include "harness/text/effect_text.h"
#include "harness/text/plural.h"
#include "harness/text/quantity.h"
#include "harness/text/step_listener.h"

namespace harness {
namespace {

constexpr Notice<std::string, std::string, std::string, std::string> metric_changed{
    "N082", "{} {} ({}); to judge it, {}", {"metric", "effect", "values", "advice"}, Urgency::urgent};

// These repeat the time or the allocations, or describe the tool's own work.
bool is_covered_elsewhere(const Series& series) {
  static const std::set<std::string> names = {
      "MB/s", "B/op", "allocs/op", "items_per_second", "bytes_per_second", unsteady_times};
  return series.primary || series.metric == "time" || (!series.judged && names.contains(series.metric));
}

// Returns the metrics that the old version has reported in any run, under the benchmark's new name.
std::vector<Series> metrics_of(const TimeState& benchmark) {
  const PairedTask& measured = benchmark.measured;
  if (!measured.failure.empty() || measured.pairs.empty()) return {};
  // Each number of a whole program is a benchmark of its own.
  if (is_whole_program(measured.task.base_arm->suite.kind)) return {};
  std::vector<Series> metrics;
  std::set<std::string> names;
  for (const auto* pair : benchmark.all_pairs()) {
    for (const Sample& sample : (*pair)[0].samples) {
      if (is_covered_elsewhere(sample.series) || !names.insert(sample.series.metric).second) continue;
      metrics.emplace_back(sample.series).benchmark = primary_sample((*pair)[1]).series.benchmark;
    }
  }
  return metrics;
}

bool is_named_like_tail(const Series& series) {
  static const std::regex words(R"((^|[^a-z])p\d\d|percentile|latency|pause|(max|worst)[-_/]([num]?s\b|time))",
                                std::regex::icase);
  return !series.exact && std::regex_search(series.metric, words);
}

// Further pairs get processes of their own, because a neighbour could change the metric.
PairedTask reduced_to(const ReportedMetric& metric, const PairedTask& paired) {
  PairedTask reduced{.task = paired.task, .base_failure = paired.base_failure, .cores = paired.cores};
  if (paired.task.base_arm == nullptr) return reduced;  // The benchmark has no pairs of this kind.
  reduced.task.seen.reset();
  reduced.task.grouping = Grouping::never;
  reduced.pair_s = pair_cost_s(paired, 1);
  for (const auto& pair : paired.pairs) {
    if (auto values = metric.reduce(pair)) reduced.pairs.push_back(std::move(*values));
  }
  return reduced;
}

// Drops the metric's pairs so far, and changes the task of its next ones.
void start_again(MetricState& state, const std::function<void(Task&)>& change, bool keeps_pairs = false) {
  for (Task* task : {&state.measured.task, &state.fresh.task, &state.long_runs.paired.task,
                     state.plan.usual_task ? &*state.plan.usual_task : &state.measured.task}) {
    if (task->base_arm != nullptr) change(*task);
  }
  if (keeps_pairs) return;
  state.measured.pairs.clear();
  state.fresh = {};
  if (state.long_runs.paired.task.is_long) require_long_pair(state);
}

// A metric begins with the pairs that the time has had, if their calls are equal. Without a launcher, no more follow.
MetricState state_of_metric(const TimeState& benchmark, const ReportedMetric& metric, Launcher* launcher) {
  MetricState state(metric);
  state.measured = reduced_to(metric, benchmark.measured);
  state.fresh = reduced_to(metric, benchmark.fresh);
  state.plan = {.usual_task = benchmark.plan.usual_task, .has_quieter_pairs = benchmark.plan.has_quieter_pairs};
  state.long_runs = {.paired = reduced_to(metric, benchmark.long_runs.paired),
                     .is_needed = benchmark.long_runs.is_needed,
                     .is_skipped = benchmark.long_runs.is_skipped,
                     .is_isolated = true,
                     .is_in_turn = benchmark.long_runs.is_in_turn};
  if (state.plan.usual_task) state.plan.usual_task->grouping = Grouping::never;
  const CallCosts costs = estimate_call_costs(benchmark.measured, benchmark.long_runs.paired);
  const auto equal_calls = launcher != nullptr ? plan_equal_calls(benchmark.measured, costs, *launcher) : std::nullopt;
  const auto set_calls = [&](Task& task) {
    task.equal_calls = equal_calls;
    task.call_cost = slower_of(costs);
  };
  const bool can_fail = metric.is_gated && launcher != nullptr;
  start_again(state, set_calls, has_equal_calls(benchmark.measured, costs) || (metric.is_level && !can_fail));
  // A percentile from a shared core includes the other version's turns.
  if (state.measured.task.pairing == Pairing::twin && is_named_like_tail(metric.series)) {
    start_again(state, [](Task& task) {
      task.turns_for = NoSharingReason::tail_metric;
      task.pairing = best_pairing(task);
    });
  }
  if (state.long_runs.paired.task.is_long && (metric.depends_on_length || metric.needs_more_calls)) {
    switch_to_long_runs(state, {});
    state.long_runs.note = {Reason::long_runs, metric.needs_more_calls
                                                   ? "judged by long runs, because short ones have too few calls for it"
                                                   : "judged by long runs, because it depends on a run's length"};
  }
  return state;
}

// Says what was assumed if the tool made more calls in one version. Returns whether those could explain a change, which
// then has no verdict.
bool allow_for_unequal_calls(const MetricState& state, gate::Evidence& row) {
  constexpr double max_calls_difference = 0.1;  // A tool that only takes a time may miss by this much.
  const ReportedMetric& metric = state.metric;
  if (row.obstacle || metric.is_level) return false;
  std::vector<double> ratios;
  for (const auto& [base, head] : state.measured.pairs)
    ratios.push_back(double(head.samples[0].iterations) / double(base.samples[0].iterations));
  const double calls = stats::median(ratios), distance = std::abs(std::log(calls));
  if (distance <= max_calls_difference) return false;
  row.remark = {
      Reason::unequal_calls,
      fmt::format("its tool made {:.2g} times as many calls in the new version, so {}", calls,
                  metric.is_exact_sum ? "it's compared per call" : "this assumes that it doesn't depend on them")};
  const double change = std::abs(std::log(stats::median(row.contrast.head) / stats::median(row.contrast.base)));
  gate::Judgement& judgement = row.judged.judgement;
  if (metric.is_exact_sum || judgement.call == gate::Call::same || !(change <= distance + max_calls_difference))
    return false;
  judgement.call = gate::Call::unsure;
  judgement.note = {};
  row.remark = {
      Reason::unequal_calls,
      fmt::format("its tool made {:.2g} times as many calls in the new version, which may explain the change", calls),
      "give the benchmark a fixed number of iterations"};
  row.recheck.reset();
  row.far_slower_pairs = 0;
  return true;
}

void measure_metrics(std::span<MetricState> metrics, const ComparisonContext& context, double limit_s) {
  Tools& tools = context.tools;
  SamplingRule rule = session_rule(context);
  rule.time_limit_s = limit_s;
  SharedPairs shared(metrics, tools.launcher, context.random);
  rule.take_pairs = std::bind_front(&SharedPairs::take, &shared);
  const PairEvent store_pair = [&](const PairedTask& task, std::span<const Launch> pair, double done, double) {
    std::array stored = {pair[0], pair[1]};
    for (Launch& launch : stored) {
      if (launch.failure.empty()) set_aside(launch, Aside::apart, "a pair for another metric");
    }
    tools.store.add(context.session.id(), stored);
    // The session's estimate would count a shared pair once for each metric.
    tools.listener.show(done, HUGE_VAL, "metrics of " + task.name());
  };
  const auto announce = [&](PairedStates suspects) {
    announce_step(tools.listener, fmt::format("measuring {} again", number_of(suspects.size(), "metric")));
  };
  sample_until_decided(pointers_to(metrics), tools.launcher, context.random, rule,
                       {.looked = store_pair, .rechecked = store_pair, .will_recheck = announce});
}

Finding metric_remark(const Verdict& verdict) {
  const Series& series = verdict.series;
  const std::string values = joined(quantity(verdict.base_median.value_or(0), series.unit, false), " -> ",
                                    quantity(verdict.head_median.value_or(0), series.unit, false));
  const std::string direction =
      fmt::format(R"(add metrics = {{ {:?} = "less" }}, or "more", to its [[suite]], and )", series.metric);
  Verdict plain = verdict;
  plain.series.metric = "";  // The sentence begins with the metric.
  return metric_changed(series.benchmark, series.metric,
                        effect_text(plain) + (verdict.verdict == VerdictKind::unsure ? " (not confirmed)" : ""),
                        values + " on " + series.lane,
                        (series.judged ? "" : direction) + R"(add "declared" to the metrics of [gate])");
}

// A metric that doesn't fail the gate gets little time, but what all of its pairs show is still worth a remark.
bool is_worth_remark(const Verdict& verdict, const MetricState& state) {
  if (verdict.verdict != VerdictKind::unsure)
    return verdict.verdict == VerdictKind::slower || verdict.verdict == VerdictKind::faster;
  const std::vector<double>& differences = state.judged.differences;
  return state.fresh.pairs.empty() && differences.size() >= gate::thresholds.agreeing_pairs &&
         gate::all_show_change(differences, state.judged.tolerance);
}

std::optional<Finding> too_few_calls(const MetricState& state) {
  const PairedTask& measured = state.measured;
  const double needed = calls_for_percentile(measured.task.base, state.metric.series.metric);
  if (measured.pairs.empty()) return std::nullopt;
  const auto& [base, head] = measured.pairs.back();
  const std::int64_t calls = std::min(base.samples[0].iterations, head.samples[0].iterations);
  if (double(calls) >= needed) return std::nullopt;
  return metric_warning(state.metric.series,
                        fmt::format("a run had only {}, but this percentile needs {} calls, so it may miss slow ones; "
                                    "raise long_run in its [[suite]]",
                                    number_of(std::size_t(calls), "iteration"), needed));
}

bool is_same_metric(const Series& a, const Series& b) {
  return std::tie(a.benchmark, a.lane, a.impl, a.metric) == std::tie(b.benchmark, b.lane, b.impl, b.metric);
}

// Adds a row for each gated metric, and findings for the others. A slowdown replaces its metric's row in `edits`.
void add_metric_results(std::span<const MetricState> metrics, const Policy& policy, std::vector<gate::Evidence>& edits,
                        MetricResults& results) {
  std::set<std::pair<const Arm*, std::string>> failed;
  for (const MetricState& state : metrics) {
    const ReportedMetric& metric = state.metric;
    gate::Evidence evidence = gate::in_own_units(evidence_of(state), metric.scale, metric.series);
    const bool is_explained = allow_for_unequal_calls(state, evidence);
    const Verdict verdict = gate::decide(evidence, policy, today());
    const auto edit = std::ranges::find_if(
        edits, [&](const gate::Evidence& row) { return is_same_metric(row.contrast.series, metric.series); });
    if (state.measured.has_timed_out && !metric.is_gated) continue;  // Its pairs could only have added a remark.
    if (verdict.verdict == VerdictKind::failed) {  // A crash concerns the whole benchmark, so one row is enough.
      if (failed.emplace(state.measured.task.head_arm, state.name()).second) results.evidence.push_back(evidence);
    } else if (!metric.is_gated) {
      if (!is_explained && is_worth_remark(verdict, state)) results.findings.push_back(metric_remark(verdict));
    } else if (verdict.verdict == VerdictKind::unsure && state.is_rarely_reported()) {
      results.findings.push_back(metric_warning(metric.series, "most runs don't report it, so it isn't judged"));
      if (edit != edits.end()) continue;
      results.evidence.push_back(
          {.contrast = {metric.series, {}, {}},
           .obstacle = gate::Obstacle{VerdictKind::skipped, "most runs don't report it", Unmeasured::not_counted}});
    } else if (edit == edits.end() || verdict.verdict == VerdictKind::slower) {
      if (edit != edits.end()) {
        // A change can't excuse itself by editing the declaration.
        evidence.remark = {Reason::edited_metric, edit->obstacle->why};
        edits.erase(edit);
      }
      results.evidence.push_back(std::move(evidence));
      if (const std::optional<Finding> warning = too_few_calls(state)) results.findings.push_back(*warning);
    }
  }
}

}  // namespace

MetricResults compare_metrics(std::span<const TimeState> states, std::span<const Task> selected,
                              const ComparisonContext& context, double limit_s,
                              const std::function<bool(const Series&)>& skips_metric) {
  const std::string& only = context.request.metric_name;
  std::vector<gate::Evidence> edits = edited_metrics(selected);
  std::vector<MetricState> metrics;
  for (const TimeState& benchmark : states) {
    for (const Series& series : metrics_of(benchmark)) {
      if ((!only.empty() && series.metric != only) || (skips_metric && skips_metric(series))) continue;
      const auto is_its_row = [&](const gate::Evidence& row) { return is_same_metric(row.contrast.series, series); };
      if (const std::optional<ReportedMetric> metric = examine_metric(benchmark, series, context.policy)) {
        metrics.push_back(state_of_metric(benchmark, *metric, &context.tools.launcher));
      } else if (series.judged && std::ranges::none_of(edits, is_its_row)) {
        edits.push_back(dropped_metric(series));
      }
    }
  }
  if (!metrics.empty()) measure_metrics(metrics, context, limit_s);

  MetricResults results{{}, find_overruled_slowdowns(pointers_to(metrics))};
  add_metric_results(metrics, context.policy, edits, results);
  if (!context.request.pair.empty() || !only.empty()) return results;
  for (gate::Evidence& edit : edits) {
    if (has_metric(context.policy.metrics, Metric::declared)) {
      results.evidence.push_back(std::move(edit));
    } else {
      results.findings.push_back(metric_warning(edit.contrast.series, edit.obstacle->why));
    }
  }
  for (Finding& finding : find_unmatched_declarations(states)) results.findings.push_back(std::move(finding));
  return results;
}

std::vector<gate::Evidence> estimate_metrics(std::span<const TimeState> states, const Policy& policy) {
  std::vector<gate::Evidence> rows;
  for (const TimeState& benchmark : states) {
    for (const Series& series : metrics_of(benchmark)) {
      const std::optional<ReportedMetric> metric = examine_metric(benchmark, series, policy);
      if (!metric || !metric->is_gated) continue;
      MetricState state = state_of_metric(benchmark, *metric, nullptr);
      if (state.measured.pairs.empty()) continue;
      state.long_runs.is_needed = false;
      state.judged = gate::judge(contrast_of(state.measured), gate::Tolerance(metric->scale.tolerance, true), true);
      rows.push_back(gate::in_own_units(evidence_of(state), metric->scale, metric->series));
    }
  }
  return rows;
}

}  // namespace harness
