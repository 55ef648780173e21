#include "harness/compare/metrics/metric_declarations.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <tuple>

#include "harness/compare/metrics/reported_metric.h"
#include "harness/gate/policy.h"
#include "harness/model/notice.h"
#include "harness/stats/summary.h"
#include "harness/text/text.h"

namespace harness {
namespace {

constexpr Notice<std::string, std::string> metric_not_judged{
    "W171", "its metric {}: {}", {"metric", "edit"}, Urgency::urgent};
constexpr Notice<std::string> metric_not_seen{
    "N083", "it declares the metric {}, but none of the benchmarks that were measured reports it", {"metric"}};
constexpr const char* dropped_metric_note = "the new version drops this metric";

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

// Returns a sample of each metric that one version of the benchmark has reported in any run.
std::map<std::string, const Sample*> reported_by(const TimeState& state, std::size_t side) {
  std::map<std::string, const Sample*> samples;
  for (const auto* pair : state.all_pairs()) {
    for (const Sample& sample : (*pair)[side].samples) {
      if (!sample.values.empty()) samples.try_emplace(sample.series.metric, &sample);
    }
  }
  return samples;
}

}  // namespace

bool has_declared_metrics(const Task& task) {
  return !task.base_arm->suite.metrics.empty() || !std::ranges::all_of(task.base.metrics, &MetricInfo::primary);
}

std::vector<gate::Evidence> edited_metrics(std::span<const Task> tasks) {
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

gate::Evidence dropped_metric(const Series& series) {
  return {.contrast = {series, {}, {}}, .obstacle = gate::Obstacle{VerdictKind::missing, dropped_metric_note}};
}

std::vector<Finding> find_unmatched_declarations(std::span<const TimeState> states) {
  struct DeclaringSuite {
    std::set<std::string> unreported;
    std::set<std::string> unmeasured;  // These benchmarks might report the metric.
  };
  std::map<std::string, DeclaringSuite> suites;
  std::vector<Finding> findings;
  for (const TimeState& state : states) {
    if (!state.measured.failure.empty() || state.measured.pairs.empty()) continue;
    const Task& task = state.measured.task;
    const auto [entry, is_new] = suites.try_emplace(task.head_arm->suite.name);
    DeclaringSuite& suite = entry->second;
    if (is_new) {
      for (const MetricInfo& metric : task.head_arm->suite.metrics) suite.unreported.insert(metric.name);
      for (const Benchmark& benchmark : task.head_arm->listing.benchmarks) suite.unmeasured.insert(benchmark.name);
    }
    suite.unmeasured.erase(task.head.name);
    const auto in_base = reported_by(state, 0);
    for (const auto& [name, sample] : in_base) suite.unreported.erase(name);
    for (const auto& [name, sample] : reported_by(state, 1)) {
      suite.unreported.erase(name);
      const Series& series = sample->series;
      if (!series.judged || !is_secondary_metric(series) || in_base.contains(name)) continue;
      const std::string value = with_unit(stats::median(sample->values), series.unit);
      findings.push_back(
          metric_warning(series, "only the new version reports it, as " + value + ", so it isn't judged"));
    }
  }
  for (const auto& [name, suite] : suites) {
    for (const std::string& metric : suite.unreported) {
      findings.push_back(suite.unmeasured.empty()
                             ? metric_not_judged(name, metric, "no benchmark reports it; check its name in bench.toml")
                             : metric_not_seen(name, metric));
    }
  }
  return findings;
}

std::vector<Finding> find_unfit_minimums(const Policy& policy, std::span<const Verdict> verdicts) {
  std::vector<Finding> findings;
  for (const Override& o : policy.overrides) {
    const auto is_named = [&](const Verdict& v) {
      return gate::fits(o.benchmarks, o.lane, v.series) && glob_matches(o.metric, v.series.metric);
    };
    const auto is_fit = [&](const Verdict& v) { return is_named(v) && gate::minimum_fits(o, v.series); };
    const auto row = std::ranges::find_if(verdicts, is_named);
    if (!o.minimum || o.metric.empty() || row == verdicts.end() || std::ranges::any_of(verdicts, is_fit)) continue;
    findings.push_back(metric_warning(
        row->series, fmt::format("the minimum of {} has another unit, so it's ignored; write it like {}",
                                 gate::minimum_text(*o.minimum),
                                 row->series.kind == MetricKind::time ? R"(minimum = "20ns")" : "minimum = 10")));
  }
  return findings;
}

Finding metric_warning(const Series& series, const std::string& why) {
  return metric_not_judged(series.benchmark, series.metric, why);
}

}  // namespace harness
