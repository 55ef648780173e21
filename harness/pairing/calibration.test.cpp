// Tests calibration: whether versions share a core, and how benchmarks with a slow preparation are called.
#include <gtest/gtest.h>

#include <algorithm>

#include "harness/pairing/launcher.h"

namespace harness {
namespace {

// A suite of one benchmark.
class OneBenchmarkLauncher final : public Launcher {
 public:
  NoSharingReason reason = NoSharingReason::nothing;
  std::size_t sharing_checks = 0;

  Listing list(const SuiteSpec&, const std::vector<std::string>&) override { return {}; }
  Launch alone(const Task& task, std::int64_t, Random&, const Meanwhile&) override {
    Launch launch;
    launch.samples.emplace_back().values = {per_op_s};
    launch.elapsed_ns = std::int64_t((task.iterations > 0 ? one_call_s : launch_s) * 1e9);
    return launch;
  }
  std::array<Launch, 2> pair(const Task&, std::int64_t, Random&, const Meanwhile&) override { return {}; }
  NoSharingReason turns_for(std::span<const Task* const> tasks, Random&) override {
    ++sharing_checks;
    const bool has_threads = std::ranges::any_of(tasks, [](const Task* task) { return task->base.name == "threads"; });
    return has_threads ? NoSharingReason::several_threads : reason;
  }
  bool takes_iterations(const Arm&) override { return accepts_iterations; }
  double per_op_s = 1e-6, launch_s = 0.02, one_call_s = 2;
  bool accepts_iterations = true;
};

class CalibrationTest : public testing::Test {
 protected:
  // Returns the pairing after calibration.
  Pairing pairing_for(std::string_view clock) {
    Task task;
    task.base.clock = task.head.clock = clock;
    task.base.twin = task.head.twin = true;
    task.base_arm = task.head_arm = &arm_;
    task.pairing = best_pairing(task);
    calibrate(task, {}, launcher_, random_);
    EXPECT_EQ(task.turns_for, clock == wall_clock ? launcher_.reason : NoSharingReason::nothing);
    EXPECT_EQ(can_pair(task, Pairing::twin), task.pairing == Pairing::twin);
    return task.pairing;
  }

  Arm arm_;
  OneBenchmarkLauncher launcher_;
  Random random_;
};

TEST_F(CalibrationTest, VersionsShareACore) {
  EXPECT_EQ(pairing_for(cpu_clock), Pairing::twin);
  EXPECT_EQ(launcher_.sharing_checks, 0u) << "processor time is right on any machine";
  EXPECT_EQ(pairing_for(wall_clock), Pairing::twin);
  EXPECT_EQ(launcher_.sharing_checks, 1u);
}

TEST_F(CalibrationTest, VersionsTakeTurnsIfSharingWouldDistortTimes) {
  launcher_.reason = NoSharingReason::several_threads;
  EXPECT_EQ(pairing_for(cpu_clock), Pairing::twin);
  EXPECT_EQ(pairing_for(wall_clock), Pairing::alternate);
  arm_.listing.lockstep = true;
  EXPECT_EQ(pairing_for(wall_clock), Pairing::lockstep);
}

TEST_F(CalibrationTest, OnlyTheBenchmarksWithThreadsOfAGroupTakeTurns) {
  std::vector<Task> tasks(32);
  std::vector<Task*> group;
  for (Task& task : tasks) {
    task.base.name = group.size() == 3 || group.size() == 30 ? "threads" : "plain";
    task.base.clock = task.head.clock = wall_clock;
    task.base.twin = task.head.twin = true;
    task.base_arm = task.head_arm = &arm_;
    task.pairing = best_pairing(task);
    group.push_back(&task);
  }
  for (const Launch& launch : calibrate_together(group, {}, launcher_, random_)) EXPECT_EQ(launch.samples.size(), 1u);
  for (const Task& task : tasks) EXPECT_EQ(task.pairing == Pairing::twin, task.base.name == "plain");
}

TEST_F(CalibrationTest, CallsABenchmarkWithSlowPreparationOnce) {
  Task task;
  task.base_arm = task.head_arm = &arm_;
  calibrate(task, {}, launcher_, random_);
  EXPECT_EQ(task.iterations, 0) << "the suite finds the number by itself";
  launcher_.launch_s = 10;
  const Launch launch = calibrate(task, {}, launcher_, random_);
  EXPECT_EQ(task.batches, 1);
  EXPECT_NEAR(double(task.iterations) * 1e-6, task.measured_s, 1e-6);
  EXPECT_EQ(launch.elapsed_ns, 2'000'000'000) << "as long as a later launch takes";
  EXPECT_NEAR(task.prepared_s, 2, 0.1);
}

TEST_F(CalibrationTest, MinimisesCallsWithAnOldLibrary) {
  launcher_.accepts_iterations = false;
  launcher_.launch_s = 10;
  const auto min_time_s = [&](double per_op_s) {
    launcher_.per_op_s = per_op_s;
    Task task;
    task.base_arm = task.head_arm = &arm_;
    calibrate(task, {}, launcher_, random_);
    EXPECT_EQ(task.iterations, 0);
    EXPECT_EQ(task.batches, 1) << "each further one would prepare the data again";
    EXPECT_GT(task.prepared_s, 9) << "which is worth telling";
    return task.min_time_s;
  };
  EXPECT_NEAR(min_time_s(4e-6), 0.032, 1e-9) << "10,000 iterations need as many calls as 5,000";
  EXPECT_NEAR(min_time_s(1.5e-6), 0.06, 1e-9) << "as long as three repetitions measure";
  EXPECT_NEAR(min_time_s(0.05), 0.02, 1e-9) << "a single iteration is enough";
}

TEST_F(CalibrationTest, KnowsHowMuchLongerLaterLaunchesTake) {
  const auto longer_s = [&](SuiteKind kind, double launch_s, double per_op_s) {
    arm_.suite.kind = kind;
    launcher_.launch_s = launch_s;
    launcher_.per_op_s = per_op_s;
    Task task;
    task.base_arm = task.head_arm = &arm_;
    calibrate(task, {}, launcher_, random_);
    return longer_than_calibration_s(task, task.measured_s);
  };
  EXPECT_NEAR(longer_s(SuiteKind::benchmark, 0.02, 1e-6), 0.06, 1e-9);
  EXPECT_EQ(longer_s(SuiteKind::benchmark, 10, 1e-6), 0) << "it was launched again, with the final iterations";
  EXPECT_NEAR(longer_s(SuiteKind::criterion, 0.02, 1e-6), 0.06, 1e-9) << "a pilot asks for less time";
  EXPECT_NEAR(longer_s(SuiteKind::vitest, 5, 5), 0.06, 1e-9) << "the pilot also waited for the slow operation";
  EXPECT_EQ(longer_s(SuiteKind::command, 5, 5), 0);
}

TEST_F(CalibrationTest, ASuiteWithADeclarationKeepsItsBatches) {
  arm_.listing.declared = true;
  launcher_.launch_s = 10;
  Task task;
  task.base_arm = task.head_arm = &arm_;
  calibrate(task, {}, launcher_, random_);
  EXPECT_EQ(task.iterations, 0);
  EXPECT_EQ(task.batches, 3) << "nobody knows what it does in each";
}

}  // namespace
}  // namespace harness
