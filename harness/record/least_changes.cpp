#include "harness/record/least_changes.h"

#include <nlohmann/json.hpp>

#include "harness/process/protocol/samples.h"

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

}  // namespace harness
