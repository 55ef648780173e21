#include "harness/compare/times/warm_up_check.h"

#include <algorithm>

#include "harness/model/notice.h"
#include "harness/process/adapter.h"

namespace harness {
namespace {

constexpr double max_unsteady_fraction = 0.2;  // the medians tolerate this fraction of unsteady processes

constexpr Notice<std::size_t, std::size_t> still_changing{
    "W126",
    "its times were still changing when measuring ended, in {} of {} processes, so it may need a longer warm-up",
    {"unsteady", "processes"}};

bool is_unsteady(const Launch& launch) {
  return std::any_of(launch.samples.begin(), launch.samples.end(),
                     [](const Sample& sample) { return sample.series.metric == unsteady_times; });
}

}  // namespace

std::optional<Finding> never_steady(const PairedTask& task) {
  std::size_t unsteady = 0, processes = 0;
  for (const auto& pair : task.pairs) {
    processes += pair.size();
    unsteady += std::size_t(std::count_if(pair.begin(), pair.end(), is_unsteady));
  }
  if (double(unsteady) <= max_unsteady_fraction * double(processes)) return std::nullopt;
  return still_changing(task.name(), unsteady, processes);
}

}  // namespace harness
