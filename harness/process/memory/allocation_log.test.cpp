// Checks that a tool's batches are found among the readings of a clock.
#include "harness/process/memory/allocation_log.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <vector>

namespace harness {
namespace {

TimedIntervals last_batch_among(const std::vector<std::int64_t>& readings_ns, const std::vector<double>& batches_ns) {
  std::vector<allocation_log::Reading> readings;
  readings.reserve(readings_ns.size());
  for (const std::int64_t ns : readings_ns) readings.push_back({.ns = ns});
  std::vector<ReportedBatch> batches;
  batches.reserve(batches_ns.size());
  for (const double ns : batches_ns) batches.push_back({1, 1e-9 * ns});
  return find_last_batch(readings, batches);
}

TEST(AllocationLog, SkipsALaterIntervalThatOnlyHasTheSameLength) {
  EXPECT_EQ(last_batch_among({0, 100, 110, 310, 400, 450, 500, 700}, {100, 200}), (TimedIntervals{{2, 3}}));
}

TEST(AllocationLog, LeavesOutPauses) {
  EXPECT_EQ(last_batch_among({0, 70, 100, 110, 500, 520, 900, 931}, {70, 61}),
            (TimedIntervals{{2, 3}, {4, 5}, {6, 7}}));
}

TEST(AllocationLog, IncludesReadingsOfTheBenchmarkItself) {
  EXPECT_EQ(last_batch_among({0, 100, 110, 117, 130, 151, 310}, {100, 200}), (TimedIntervals{{2, 6}}));
}

TEST(AllocationLog, AllowsASecondStopwatchAroundEachBatch) {
  EXPECT_EQ(last_batch_among({0, 1, 101, 103, 110, 113, 313, 317}, {100, 200}), (TimedIntervals{{5, 6}}));
}

TEST(AllocationLog, SkipsCloseReadingsThatFitByAccident) {
  std::vector<std::int64_t> readings_ns = {0, 1000, 1100, 3100};
  for (std::int64_t ns = 4000; ns < 10'000; ns += 10) readings_ns.push_back(ns);
  EXPECT_EQ(last_batch_among(readings_ns, {1000, 2000}), (TimedIntervals{{2, 3}}));
}

TEST(AllocationLog, FindsNothingIfNoReadingsFit) {
  EXPECT_TRUE(last_batch_among({0, 100, 110, 310}, {100, 201}).empty());
  EXPECT_TRUE(last_batch_among({}, {100}).empty());
  EXPECT_TRUE(last_batch_among({0, 100}, {}).empty());
}

}  // namespace
}  // namespace harness
