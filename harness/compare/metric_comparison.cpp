#include "harness/compare/metric_comparison.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <regex>
#include <set>
#include <tuple>

#include "harness/gate/metric_rule.h"
#include "harness/gate/policy.h"
#include "harness/gate/rule.h"
#include "harness/model/notice.h"
#include "harness/process/adapter.h"
#include "harness/stats/summary.h"
#include "harness/text/effect_text.h"
#include "harness/text/plural.h"
#include "harness/text/quantity.h"

namespace harness {
namespace {

constexpr Notice<std::string, std::string, std::string, std::string> metric_changed{
    "N082", "{} {} ({}); to judge it, {}", {"metric", "effect", "values", "advice"}, Urgency::urgent};
constexpr Notice<std::string, std::string> metric_edited{
    "W171", "its metric {}: {}", {"metric", "edit"}, Urgency::urgent};
constexpr const char* dropped_metric_note = "the new version drops this metric";

struct MetricState {
  const BenchmarkState* benchmark;
  gate::MetricPairs pairs;
};

// These repeat the time or the allocations, or describe the tool's own work.
bool is_covered_elsewhere(const Series& series) {
  static const std::set<std::string> names = {
      "MB/s", "B/op", "allocs/op", "items_per_second", "bytes_per_second", unsteady_times};
  return series.primary || series.metric == "time" || (!series.judged && names.contains(series.metric));
}

// A counter that adds up over the iterations differs just because a tool chose other iterations.
bool follows_iterations(const Sample& base, const Sample& head) {
  const double ratio = head.values.back() / double(head.iterations) / (base.values.back() / double(base.iterations));
  return base.iterations != head.iterations && std::abs(ratio - 1) < 1e-6;
}

void add_metric_values(const PairedTask& task, const Series& series, gate::Contrast& values) {
  for (const auto& pair : task.pairs) {
    const Sample *base = sample_of_metric(pair[0], series.metric), *head = sample_of_metric(pair[1], series.metric);
    if (base == nullptr || head == nullptr || base->series.unit != head->series.unit) continue;
    const double before = stats::median(base->values), now = stats::median(head->values);
    if (!std::isfinite(before) || !std::isfinite(now)) continue;
    values.base.push_back(before);
    values.head.push_back(!series.judged && follows_iterations(*base, *head) ? before : now);
  }
}

double least_change_of(const Benchmark& benchmark, const Series& series, const Policy& policy) {
  if (const std::optional<Minimum> minimum = gate::in_force(policy, series).minimum) return minimum->value;
  const auto declared = std::ranges::find(benchmark.metrics, series.metric, &MetricInfo::name);
  if (declared == benchmark.metrics.end()) return 0;
  std::string unit = declared->unit;
  return declared->least_change * scale_to_base(unit);
}

bool take_metric_pairs(std::span<PairedTask* const> tasks, const ComparisonContext& context, Deadline end) {
  const PairEvent store_pair = [&](const PairedTask& task, std::span<const Launch> pair, double done, double left_s) {
    std::array stored = {pair[0], pair[1]};
    for (Launch& launch : stored) {
      if (launch.failure.empty()) set_aside(launch, Aside::apart, "a pair for another metric");
    }
    context.tools.store.add(context.session.id(), stored);
    context.tools.listener.show(done, left_s, "metrics of " + task.name());
  };
  return take_pairs(tasks, context.tools.launcher, context.random, end, progress_callback(tasks, store_pair));
}

bool is_named_like_tail(const Sample& sample) {
  static const std::regex words(R"((^|[^a-z])p\d\d|percentile|latency|pause|(max|worst)[-_/]([num]?s\b|time))",
                                std::regex::icase);
  return !sample.series.exact && !is_covered_elsewhere(sample.series) && std::regex_search(sample.series.metric, words);
}

// Returns the benchmarks that report further metrics. A percentile from a shared core includes the other version's
// turns, so a benchmark that seems to have one, and didn't say so, gets a few pairs in which the versions take turns.
std::vector<BenchmarkState> with_undisturbed_tails(std::span<const BenchmarkState> states,
                                                   const ComparisonContext& context, Deadline end) {
  std::vector<BenchmarkState> sources;
  for (const BenchmarkState& state : states) {
    const PairedTask& measured = state.measured;
    if (state.is_control || !measured.failure.empty() || measured.pairs.empty()) continue;
    const std::vector<Sample>& samples = measured.pairs[0][0].samples;
    // Each number of a whole program is a benchmark of its own.
    if (is_whole_program(measured.task.base_arm->suite.kind) ||
        std::ranges::all_of(samples, is_covered_elsewhere, &Sample::series))
      continue;
    BenchmarkState& source = sources.emplace_back(state);
    if (measured.task.pairing != Pairing::twin || std::ranges::none_of(samples, is_named_like_tail)) continue;
    PairedTask in_turns{.task = measured.task, .wanted = gate::thresholds.agreeing_pairs};
    in_turns.task.turns_for = NoSharingReason::tail_metric;
    in_turns.task.pairing = best_pairing(in_turns.task);
    if (take_metric_pairs(std::array{&in_turns}, context, end) && in_turns.failure.empty())
      source = {.measured = in_turns};
  }
  return sources;
}

std::vector<MetricState> metric_states(std::span<const BenchmarkState> states, const ComparisonContext& context) {
  const Policy& policy = context.policy;
  const std::string& only = context.request.metric_name;
  std::vector<MetricState> all;
  for (const BenchmarkState& state : states) {
    const PairedTask& measured = state.measured;
    for (const Sample& sample : measured.pairs[0][0].samples) {
      Series series = sample.series;
      if (is_covered_elsewhere(series) || (!only.empty() && series.metric != only)) continue;
      series.benchmark = primary_sample(measured.pairs[0][1]).series.benchmark;
      gate::MetricPairs pairs{.first = {series, {}, {}},
                              .tolerance = gate::tolerance_of(policy, series, {}).share,
                              .least_change = least_change_of(measured.task.base, series, policy),
                              .is_gated = series.judged && has_metric(policy.metrics, Metric::declared),
                              .unsure_blocks = gate::fails_on(policy, series, Shown::unsure)};
      add_metric_values(measured, series, pairs.first);
      add_metric_values(state.fresh, series, pairs.first);
      all.push_back({&state, std::move(pairs)});
    }
  }
  return all;
}

// The metrics of a benchmark share their new pairs. Returns those of each benchmark.
std::map<const BenchmarkState*, PairedTask> measure_suspect_metrics(std::vector<MetricState*> open,
                                                                    const ComparisonContext& context, Deadline end) {
  Tools& tools = context.tools;
  const std::size_t suspects = open.size() * context.request.versions;
  std::map<const BenchmarkState*, PairedTask> fresh;
  for (bool has_time = tools.launcher.now() < end; has_time;) {
    std::erase_if(open, [&](const MetricState* metric) {
      const auto taken = fresh.find(metric->benchmark);
      const std::size_t wanted = gate::fresh_pairs_for_metric(metric->pairs, suspects);
      return wanted <= (taken == fresh.end() ? 0 : taken->second.wanted);
    });
    if (open.empty()) break;
    if (fresh.empty()) tools.listener.say(fmt::format("confirm  measuring {} again", number_of(open.size(), "metric")));
    std::vector<PairedTask*> tasks;
    for (const MetricState* metric : open) {
      const PairedTask& measured = metric->benchmark->measured;
      PairedTask& task =
          fresh.try_emplace(metric->benchmark, PairedTask{.task = measured.task, .pair_s = measured.pair_s})
              .first->second;
      task.task.grouping = Grouping::never;
      task.tolerates_crashes = measured.tolerates_crashes;
      task.wanted = std::max(task.wanted, gate::fresh_pairs_for_metric(metric->pairs, suspects));
      if (tasks.empty() || tasks.back() != &task) tasks.push_back(&task);
    }
    has_time = take_metric_pairs(tasks, context, end);
    for (MetricState* metric : open)
      add_metric_values(fresh.at(metric->benchmark), metric->pairs.first.series, metric->pairs.fresh = {});
  }
  return fresh;
}

Finding metric_remark(const Verdict& verdict) {
  const Series& series = verdict.series;
  const std::string values = joined(quantity(verdict.base_median.value_or(0), series.unit, false), " -> ",
                                    quantity(verdict.head_median.value_or(0), series.unit, false));
  const std::string direction =
      fmt::format(R"(add metrics = {{ {:?} = "less" }}, or "more", to its [[suite]], and )", series.metric);
  Verdict plain = verdict;
  plain.series.metric = "";  // The sentence begins with the metric.
  return metric_changed(series.benchmark, series.metric, effect_text(plain), values + " on " + series.lane,
                        (series.judged ? "" : direction) + R"(add "declared" to the metrics of [gate])");
}

std::string definition_text(MetricInfo metric) {
  const double least = metric.least_change * scale_to_base(metric.unit);
  return fmt::format("{} in {}, {} is better{}", metric.kind, metric.unit, metric.better,
                     least > 0 ? fmt::format(", from a change of {:g}", least) : "");
}

// Adds a row for each metric that the new version drops or defines in another way.
void add_metric_edits(const std::vector<MetricInfo>& base, const std::vector<MetricInfo>& head, Series series,
                      std::vector<gate::Evidence>& edits) {
  series.primary = false;
  for (const MetricInfo& metric : base) {
    const auto now = std::ranges::find(head, metric.name, &MetricInfo::name);
    if (metric.primary || (now != head.end() && definition_text(*now) == definition_text(metric))) continue;
    std::tie(series.metric, series.unit, series.kind, series.better) =
        std::tie(metric.name, metric.unit, metric.kind, metric.better);
    scale_to_base(series.unit);
    gate::Obstacle edit{VerdictKind::missing, dropped_metric_note};
    if (now != head.end())
      edit = {VerdictKind::incomparable,
              fmt::format("it was {}; now it's {}", definition_text(metric), definition_text(*now))};
    edits.push_back({.contrast = {series, {}, {}}, .obstacle = edit});
  }
}

std::vector<gate::Evidence> metric_edits(std::span<const Task> tasks) {
  std::vector<gate::Evidence> edits;
  std::set<std::string> suites;
  for (const Task& task : tasks) {
    const SuiteSpec &base = task.base_arm->suite, &head = task.head_arm->suite;
    const std::string& lane = task.head_arm->listing.lane;
    add_metric_edits(task.base.metrics, task.head.metrics, series_of(task.head, lane), edits);
    if (suites.insert(base.name).second)
      add_metric_edits(base.metrics, head.metrics, {.benchmark = base.name, .lane = lane}, edits);
  }
  return edits;
}

}  // namespace

bool has_declared_metrics(const Task& task) {
  return !task.base_arm->suite.metrics.empty() || !std::ranges::all_of(task.base.metrics, &MetricInfo::primary);
}

MetricResults compare_metrics(std::span<const BenchmarkState> states, std::span<const Task> selected,
                              const ComparisonContext& context, double limit_s) {
  const Deadline end = after(context.tools.launcher, limit_s);
  const std::vector<BenchmarkState> sources = with_undisturbed_tails(states, context, end);
  std::vector<MetricState> metrics = metric_states(sources, context);
  std::vector<MetricState*> suspects;
  for (MetricState& metric : metrics) {
    if (!metric.pairs.first.base.empty() && gate::is_metric_suspect(metric.pairs)) suspects.push_back(&metric);
  }
  const auto fresh = measure_suspect_metrics(suspects, context, end);

  MetricResults results;
  std::vector<gate::Evidence> edits = metric_edits(selected);
  for (const MetricState& metric : metrics) {
    const Series& series = metric.pairs.first.series;
    const auto edit = std::ranges::find_if(edits, [&](const gate::Evidence& row) {
      const Series& other = row.contrast.series;
      return std::tie(other.benchmark, other.lane, other.impl, other.metric) ==
             std::tie(series.benchmark, series.lane, series.impl, series.metric);
    });
    if (metric.pairs.first.base.empty()) {
      if (series.judged && edit == edits.end())
        edits.push_back(
            {.contrast = metric.pairs.first, .obstacle = gate::Obstacle{VerdictKind::missing, dropped_metric_note}});
      continue;
    }
    gate::Evidence evidence = gate::metric_evidence(metric.pairs, suspects.size() * context.request.versions);
    evidence.pairing = metric.benchmark->measured.task.pairing;
    const Verdict verdict = gate::decide(evidence, context.policy, today());
    if (!metric.pairs.is_gated) {
      if (verdict.verdict == VerdictKind::slower || verdict.verdict == VerdictKind::faster)
        results.findings.push_back(metric_remark(verdict));
      continue;
    }
    if (edit != edits.end()) {
      if (verdict.verdict != VerdictKind::slower) continue;
      evidence.remark = edit->obstacle->why;  // A change can't excuse itself by editing the declaration.
      edits.erase(edit);
    }
    const auto again = fresh.find(metric.benchmark);
    if (verdict.verdict == VerdictKind::unsure && again != fresh.end() && !again->second.failure.empty())
      evidence.obstacle = {VerdictKind::failed, again->second.failure, Unmeasured::none, again->second.base_failure};
    results.evidence.push_back(std::move(evidence));
  }
  for (gate::Evidence& edit : edits) {
    const Series& series = edit.contrast.series;
    if (!context.request.pair.empty() || !context.request.metric_name.empty()) break;
    if (has_metric(context.policy.metrics, Metric::declared)) {
      results.evidence.push_back(std::move(edit));
    } else {
      results.findings.push_back(metric_edited(series.benchmark, series.metric, edit.obstacle->why));
    }
  }
  return results;
}

}  // namespace harness
