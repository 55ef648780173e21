#include "harness/record/metric_suspects.h"

#include <algorithm>
#include <cmath>
#include <nlohmann/json.hpp>

#include "harness/gate/policy.h"
#include "harness/process/samples.h"
#include "harness/runs/summary.h"
#include "harness/store/anchor_history.h"

namespace harness {

void store_least_changes(const std::vector<Task>& tasks, Build& build) {
  nlohmann::json details = nlohmann::json::parse(build.details);
  for (const Task& task : tasks) {
    for (MetricInfo metric : task.base.metrics) {
      if (metric.least_change > 0)
        details["least_changes"][task.base.name + " " + metric.name] = metric.least_change * scale_to_base(metric.unit);
    }
  }
  build.details = details.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

LeastChanges least_changes_of(const Build& build) try {
  return nlohmann::json::parse(build.details).value("least_changes", LeastChanges());
} catch (const nlohmann::json::exception&) {
  return {};
}

std::set<std::string> suspect_metrics(const std::vector<Launch>& before, const std::vector<Launch>& now,
                                      const Policy& policy, const LeastChanges& least_changes, double fraction) {
  std::map<std::string, SeriesSummary> earlier;
  for (const SeriesSummary& old : summarise(before)) {
    if (has_confirmed_steps_only(old.series) && (old.series.primary || has_metric(policy.metrics, Metric::declared)))
      earlier[ratio_key(old.series)] = old;
  }
  std::set<std::string> names;
  for (const SeriesSummary& current : summarise(now)) {
    const Series& series = current.series;
    const auto found = earlier.find(ratio_key(series));
    if (found == earlier.end() || !has_confirmed_steps_only(series)) continue;
    const SeriesSummary& old = found->second;
    const auto least = least_changes.find(series.benchmark + " " + series.metric);
    const double level =
        series.kind == MetricKind::share ? 1 : std::min(std::abs(old.median), std::abs(current.median));
    const double tolerance = std::max(level * gate::tolerance_of(policy, series, old.per_launch).share,
                                      least == least_changes.end() ? 0 : least->second);
    if (std::abs(current.median - old.median) >= fraction * tolerance) names.insert(series.benchmark);
  }
  return names;
}

}  // namespace harness
