// Tests that exactly those benchmarks are skipped that enter no changed function.
#include "harness/impact/impact_analysis.h"

#include <gtest/gtest.h>

#include <chrono>
#include <condition_variable>
#include <mutex>

#include "harness/impact/testing.h"
#include "harness/support/temporary.h"

namespace harness {
namespace {

#if defined(__x86_64__) || defined(__aarch64__)  // Code for other processors isn't analysed.

// Only our own implementation enters the changed function.
class TrappingLauncher final : public Launcher {
 public:
  Listing list(const SuiteSpec&, const std::vector<std::string>&) override { return {}; }
  Launch alone(const Task& task, std::int64_t, Random&, const Meanwhile&) override {
    Launch launch;
    if (task.base.impl == own_impl) launch.failure = "exit code 99";
    return launch;
  }
  std::array<Launch, 2> pair(const Task&, std::int64_t, Random&, const Meanwhile&) override { return {}; }
};

// Simulates two cores. No benchmark ends before two have begun, and none enters the changed function.
class ParallelProbeLauncher final : public Launcher {
 public:
  Listing list(const SuiteSpec&, const std::vector<std::string>&) override { return {}; }
  Launch alone(const Task&, std::int64_t, Random&, const Meanwhile&) override {
    std::unique_lock lock(mutex_);
    ++begun_;
    changed_.notify_all();
    Launch launch;
    if (!changed_.wait_for(lock, std::chrono::seconds(20), [&] { return begun_ == 2; })) launch.failure = "alone";
    return launch;
  }
  std::array<Launch, 2> pair(const Task&, std::int64_t, Random&, const Meanwhile&) override { return {}; }
  std::vector<Launcher*> places() override { return {this, this}; }

 private:
  std::mutex mutex_;
  std::condition_variable changed_;
  std::size_t begun_ = 0;
};

class SkippedBenchmarks : public testing::Test {
 protected:
  // Returns the implementations that remain to be measured, out of two that may reach the change.
  std::vector<std::string> remaining_after(Launcher& launcher) {
    const std::vector<std::string> names = {"BM_sort", "BM_std"};
    const Version base = build_with_own_main(folder_.path, "old", names),
                  head = build_with_own_main(folder_.path, "new", names);
    const Arm old_arm{base.suites[0], {}, {}}, new_arm{head.suites[0], {}, {}};
    std::vector<Task> tasks(2);
    for (Task& task : tasks) {
      const bool is_own = &task == &tasks[0];
      task.base.name = "sort";
      task.base.suite_name = is_own ? "BM_sort" : "BM_std";
      task.base.impl = is_own ? std::string(own_impl) : "std";
      task.head = task.base;
      task.base_arm = &old_arm;
      task.head_arm = &new_arm;
    }
    const std::unique_ptr<Store> store = open_sqlite(folder_.path + "/x.db", Access::write);
    Listener listener;
    Tools tools{*store, launcher, listener};
    Random random;
    analysis_.leave_out(tasks, CodeComparison(base, head));
    EXPECT_EQ(tasks.size(), 2u);
    EXPECT_TRUE(analysis_.leave_out_unentered(tasks, tools, random, 60, 2).empty()) << "all are tried";
    std::vector<std::string> left;
    for (const Task& task : tasks) left.push_back(task.base.impl);
    return left;
  }

  const TemporaryFolder folder_;
  ImpactAnalysis analysis_{0.05};
};

TEST_F(SkippedBenchmarks, DoNotIncludeOtherImplementationsOfTheSameBenchmark) {
  TrappingLauncher launcher;
  EXPECT_EQ(remaining_after(launcher), std::vector{std::string(own_impl)});
  ASSERT_EQ(analysis_.evidence().size(), 1u);
  EXPECT_EQ(analysis_.evidence()[0].contrast.series.impl, "std");
}

TEST_F(SkippedBenchmarks, AreFoundOnAllCoresAtOnce) {
  ParallelProbeLauncher launcher;
  EXPECT_EQ(remaining_after(launcher), std::vector<std::string>());
}

#endif

}  // namespace
}  // namespace harness
