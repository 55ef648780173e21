#include "harness/gate/work_per_operation.h"

#include <gtest/gtest.h>

namespace gate {
namespace {

using harness::Launch;
using harness::Sample;

struct Rate {
  std::string metric, unit;
  double per_second;
};

Launch launch(double time_s, const Rate& rate, std::int64_t iterations = 100) {
  Launch launch;
  Sample time{{.benchmark = "a"}, iterations, {time_s}}, rate_sample = time;
  rate_sample.series.metric = rate.metric, rate_sample.series.unit = rate.unit;
  rate_sample.series.kind = "count", rate_sample.series.better = "more", rate_sample.series.primary = false;
  rate_sample.values = {rate.per_second};
  launch.samples = {time, rate_sample};
  return launch;
}

// Returns the factor by which the time of `head` is divided.
double growth(const Launch& base, const Launch& head) {
  Work base_work, head_work;
  add_work(base, base_work);
  add_work(head, head_work);
  return growth(head.samples[0].series, changed_work(base_work, head_work));
}

TEST(ChangedWork, IsDerivedFromRateAndTime) {
  EXPECT_DOUBLE_EQ(
      growth(launch(2e-6, {"items_per_second", "1/s", 5e6}), launch(3e-6, {"items_per_second", "1/s", 1e7})), 3);
  EXPECT_NEAR(growth(launch(993e-9, {"MB/s", "B/s", 4125.63e6}), launch(1907e-9, {"MB/s", "B/s", 4294.90e6})), 2, 0.01)
      << "Go rounds";
}

TEST(ChangedWork, IsNotReportedIfOnlyTheTimeChanged) {
  EXPECT_EQ(growth(launch(993e-9, {"MB/s", "B/s", 4125.63e6}), launch(1907e-9, {"MB/s", "B/s", 2148.3e6})), 1);
  EXPECT_EQ(
      growth(launch(0.01, {"items_per_second", "1/s", 1000}, 1), launch(0.02, {"items_per_second", "1/s", 1000}, 1)), 1)
      << "a load test, whose rate has nothing to do with the time of a request";
  EXPECT_EQ(growth(launch(2e-6, {"hits_per_second", "1/s", 5e6}), launch(3e-6, {"hits_per_second", "1/s", 1e7})), 1);
}

TEST(ChangedWork, ScalesMetricsThatGrowWithTheWork) {
  const ChangedWork twice = {{{"a", "own", "native"}, {true, 4096, 8192}}};
  Launch head = launch(4e-6, {"bytes_per_second", "B/s", 1e9});
  Sample bytes = head.samples[0];
  bytes.series.metric = "B/op", bytes.series.kind = "bytes", bytes.values = {64};
  head.samples.push_back(bytes);
  convert(head, twice);
  EXPECT_DOUBLE_EQ(head.samples[0].values[0], 2e-6);
  EXPECT_EQ(head.samples[1].values[0], 1e9) << "a rate is one already";
  EXPECT_EQ(head.samples[2].values[0], 32);
}

}  // namespace
}  // namespace gate
