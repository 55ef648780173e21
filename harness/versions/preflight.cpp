#include "harness/versions/preflight.h"

#include <fmt/format.h>

#include "harness/support/error.h"
#include "harness/versions/benchmark_lookup.h"
#include "harness/versions/benchmark_selection.h"
#include "harness/versions/local_build.h"

namespace harness {

bool has_local_build(Tools& tools) {
  try {
    return !arms_of(tools.launcher, suites_here(""), {}).empty();
  } catch (const Error& error) {
    if (error.is_interrupt()) throw;
    return false;
  }
}

void warn_if_filter_matches_nothing(const MeasurementOptions& measuring, const std::string& benchmark, Tools& tools) {
  if (measuring.filter.empty() && measuring.lanes.empty() && benchmark.empty()) return;
  std::vector<SuiteSpec> suites;
  std::vector<std::unique_ptr<Arm>> arms;
  try {
    suites = suites_here("");
    arms = arms_of(tools.launcher, suites, {});
  } catch (const Error& error) {
    if (error.is_interrupt()) throw;
    return;
  }
  try {
    if (!measuring.lanes.empty()) arms = arms_of(tools.launcher, suites, measuring.lanes);
    if (!benchmark.empty()) {
      refuse_unknown(benchmark, arms);
    } else {
      Selection selection;
      selection.filter = measuring.filter;
      tasks_of(arms, selection);
    }
  } catch (const Error& error) {
    if (error.is_interrupt()) throw;
    tools.listener.say(
        fmt::format("note  your current build: {}. The commits may differ, so they are built anyway", error.what()));
  }
}

}  // namespace harness
