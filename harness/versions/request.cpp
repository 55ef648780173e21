#include "harness/versions/request.h"

namespace harness {

Policy in_force(const Policy& policy, const Request& request) {
  Policy effective = policy;
  if (request.tolerance) {
    effective.tolerance = *request.tolerance;
    effective.overrides.push_back({.benchmarks = "*", .lane = "", .tolerance = effective.tolerance});
  }
  if (request.measuring.time_limit_s) effective.budget_s = request.measuring.time_limit_s;
  if (!request.metrics.empty()) effective.metrics = request.metrics;
  effective.strict = effective.strict || request.strict;
  // Other commands answer a question, so they measure until they know, and nothing is excused.
  const bool is_gate = request.kind == SessionKind::gate;
  if (request.fail_on || !is_gate) {
    effective.fail_on = is_gate ? request.fail_on : std::nullopt;
    for (Override& override : effective.overrides) override.fail_on.reset();
  }
  return effective;
}

Layout layout_of(const Request& request, const Policy& in_force) {
  return request.layout.value_or(measures_time(in_force.metrics) ? Layout::shuffled : Layout::as_built);
}

}  // namespace harness
