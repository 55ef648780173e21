#include "harness/versions/request.h"

namespace harness {

Policy in_force(const Policy& policy, const Request& request) {
  Policy out = policy;
  if (request.tolerance) {
    out.tolerance = *request.tolerance;
    out.overrides.push_back({.benchmarks = "*", .lane = "", .tolerance = out.tolerance});
  }
  if (request.measuring.time_limit_s) out.budget_s = request.measuring.time_limit_s;
  if (!request.metrics.empty()) out.metrics = request.metrics;
  out.strict = out.strict || request.strict;
  return out;
}

Layout layout_of(const Request& request, const Policy& in_force) {
  return request.layout.value_or(measures_time(in_force.metrics) ? Layout::shuffled : Layout::as_built);
}

}  // namespace harness
