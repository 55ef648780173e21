#include "harness/pairing/alignment_parts.h"

#include <gtest/gtest.h>

#include "harness/stats/summary.h"

namespace harness {
namespace {

Launch launch_of(const std::vector<double>& values) {
  Launch launch;
  launch.elapsed_ns = 10;
  launch.peak_rss_bytes = std::int64_t(values[0]);
  launch.overlap = values[0];
  Series allocations;
  allocations.metric = "allocations";
  allocations.primary = false;
  launch.samples = {{Series{}, 100, values}, {allocations, 100, {3}}};
  return launch;
}

TEST(Parts, AreMergedIntoOneLaunch) {
  const Launch parts[] = {launch_of({1, 2}), launch_of({8, 7}), launch_of({4, 6})};
  const Launch all = joined(parts);
  EXPECT_EQ(all.samples[0].values, (std::vector<double>{4, 16.0 / 3}));
  EXPECT_EQ(all.samples[1].values, (std::vector<double>{3}));
  EXPECT_EQ(all.elapsed_ns, 30);
  EXPECT_EQ(all.peak_rss_bytes, 8);
  EXPECT_EQ(all.overlap, 13.0 / 3);
  EXPECT_FALSE(all.steal.has_value());
}

TEST(Parts, AverageAlignmentsAndIgnoreDisturbedBatches) {
  const Launch parts[] = {launch_of({10, 90, 10}), launch_of({16, 16, 90}), launch_of({90, 16, 16}), launch_of({16})};
  const Launch all = joined(parts);
  EXPECT_EQ(stats::median(all.samples[0].values), 14.5);
  EXPECT_EQ(all.values_by_alignment, (std::vector<double>{10, 16, 16, 16}));
}

// The gate multiplies rate by time to see whether an operation handles as many bytes as before.
TEST(Parts, KeepARateInStepWithItsTime) {
  std::vector<Launch> parts = {launch_of({2, 1}), launch_of({4, 8})};
  for (Launch& part : parts) {
    part.samples[1].series.unit = "B/s";
    part.samples[1].values = {64 / part.samples[0].values[0], 64 / part.samples[0].values[1]};
  }
  const Launch all = joined(parts);
  for (const std::size_t i : {0U, 1U}) EXPECT_DOUBLE_EQ(all.samples[0].values[i] * all.samples[1].values[i], 64);
}

// Splits a task that measures three times for 20 ms, after `change` has edited it.
template <class Change>
Task split_after(Arm& arm, double calibration_s, const Change& change) {
  arm.suite.layouts = {"a", "b"};
  Task task;
  task.base_arm = task.head_arm = &arm;
  task.batches = 3;
  task.min_time_s = 0.02;
  task.measured_s = 0.06;
  change(task);
  Launch calibration;
  calibration.elapsed_ns = std::int64_t(calibration_s * 1e9);
  split(task, calibration);
  return task;
}

TEST(Parts, AreUsedIfLayoutsMatterAndStartupIsCheap) {
  const auto parts = [](double calibration_s, const auto& change) {
    Arm arm;
    return split_after(arm, calibration_s, [&](Task& task) { change(task, arm); }).parts;
  };
  EXPECT_EQ(parts(0.1, [](Task&, Arm&) {}), 4);
  EXPECT_EQ(parts(0.1, [](Task&, Arm& arm) { arm.suite.kind = SuiteKind::criterion; }), 4);
  EXPECT_EQ(parts(0.5, [](Task& task, Arm&) { task.operation_s = 0.45; }), 4) << "the operation is slow, not the start";
  EXPECT_EQ(parts(0.5, [](Task&, Arm&) {}), 1);
  EXPECT_EQ(parts(0.1, [](Task&, Arm& arm) { arm.suite.kind = SuiteKind::go; }), 1) << "its offsets are random anyway";
  EXPECT_EQ(parts(0.1, [](Task&, Arm& arm) { arm.listing.start_s = 1; }), 1);
  EXPECT_EQ(parts(0.1, [](Task&, Arm& arm) { arm.suite.layouts.clear(); }), 1);
  EXPECT_EQ(parts(0.1, [](Task& task, Arm&) { task.head_arm = nullptr; }), 1) << "nothing to compare";
  EXPECT_EQ(parts(0.1, [](Task& task, Arm&) { task.prepared_s = 2; }), 1) << "each would prepare its data";
}

TEST(Parts, ShareTheMeasuringTime) {
  Arm arm;
  const Task quick = split_after(arm, 0.1, [](Task&) {});
  EXPECT_EQ(quick.batches, 3);
  EXPECT_DOUBLE_EQ(quick.min_time_s, 0.005);
  EXPECT_DOUBLE_EQ(quick.measured_s, 0.06);
  const Task slow = split_after(arm, 0.1, [](Task& task) { task.operation_s = 0.01; });
  EXPECT_EQ(slow.batches, 1);
  for (const Task& task : {whole(quick), whole(slow)}) {
    EXPECT_EQ(task.parts, 1);
    EXPECT_DOUBLE_EQ(task.min_time_s * double(task.batches), 0.06);
  }
  const Task counted = split_after(arm, 0.1, [](Task& task) { task.iterations = task.batches = 12; });
  EXPECT_EQ(std::pair(counted.batches, counted.iterations), (std::pair<std::int64_t, std::int64_t>(3, 12)));
  EXPECT_EQ(whole(counted).batches, 12);
}

TEST(Parts, StopAtTheFirstFailure) {
  Task task;
  task.parts = 3;
  int begun = 0;
  const auto failing = [&]() -> std::array<Launch, 2> {
    Launch base = launch_of({1}), head = launch_of({2});
    if (++begun == 2) head.failure = "crashed";
    return {base, head};
  };
  EXPECT_EQ(pair_in_parts(task, failing)[1].failure, "crashed");
  EXPECT_EQ(begun, 2);
}

}  // namespace
}  // namespace harness
