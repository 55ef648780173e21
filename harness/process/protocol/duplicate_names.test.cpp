#include "harness/process/protocol/duplicate_names.h"

#include <gtest/gtest.h>

#include <cmath>

namespace harness {
namespace {

std::vector<Entry> entries_with_times(const std::vector<double>& seconds) {
  std::vector<Entry> entries(seconds.size());
  for (std::size_t i = 0; i < seconds.size(); ++i) {
    entries[i].cpu_time_s = seconds[i];
    entries[i].real_time_s = 2 * seconds[i];
  }
  return entries;
}

TEST(DuplicateNames, AreMergedByTheGeometricMeanOfEachBatch) {
  const auto merged = merge_duplicates(entries_with_times({1, 4, 100, 25}), 2);  // two batches of each copy
  ASSERT_EQ(merged.size(), 2u);
  EXPECT_NEAR(merged[0].cpu_time_s, 10, 1e-9);
  EXPECT_NEAR(merged[1].cpu_time_s, 10, 1e-9);
  EXPECT_NEAR(merged[0].real_time_s, 20, 1e-9);
}

TEST(DuplicateNames, ShowASlowdownOfTheShortestCopy) {
  const double before = merge_duplicates(entries_with_times({1, 1000}), 2)[0].cpu_time_s,
               now = merge_duplicates(entries_with_times({2, 1000}), 2)[0].cpu_time_s;
  EXPECT_NEAR(now / before, std::sqrt(2.0), 1e-9);
}

TEST(DuplicateNames, LeaveUnmatchedAndSingleEntriesUnchanged) {
  EXPECT_EQ(merge_duplicates(entries_with_times({1, 2, 3}), 2).size(), 3u);
  EXPECT_EQ(merge_duplicates(entries_with_times({1, 2, 3}), 1).size(), 3u);
  EXPECT_TRUE(merge_duplicates({}, 2).empty());
}

}  // namespace
}  // namespace harness
