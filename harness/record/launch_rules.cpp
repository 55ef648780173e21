#include "harness/record/launch_rules.h"

#include <algorithm>
#include <vector>

#include "harness/model/notice.h"
#include "harness/targets/skipped_benchmarks.h"

namespace harness {
namespace {

constexpr Notice<> one_disturbed{
    "W127", "other programs used its cores, so its times may be too long; measure again when those have ended"};
constexpr Notice<std::size_t> several_disturbed{
    "W127",
    "other programs used its cores and those of {} more, so their times may be too long; measure again when "
    "those have ended",
    {"more"}};

}  // namespace

bool can_count_as_launch(const Launch& calibration) {
  return calibration.failure.empty() && std::ranges::all_of(calibration.samples, [](const Sample& sample) {
           return !sample.series.judged || sample.series.exact || sample.series.metric == "time";
         });
}

void store_launches(Store& store, std::int64_t session, std::span<const Launch> launches) {
  std::vector<Launch> measured;
  for (const Launch& launch : launches) {
    if (launch.skipped) {
      store.add(session, budget::skipped_finding(launch));
    } else {
      measured.push_back(launch);
    }
  }
  if (!measured.empty()) store.add(session, measured);
}

Finding disturbed_finding(const std::string& first, std::size_t more) {
  return more == 0 ? one_disturbed(first) : several_disturbed(first, more);
}

}  // namespace harness
