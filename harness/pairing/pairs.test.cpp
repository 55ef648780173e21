// Tests how pairs are launched and compared, and which arm is blamed for a failure. Suites are shell scripts.
#include "harness/pairing/pairs.h"

#include <gtest/gtest.h>

#include <condition_variable>
#include <cstdlib>
#include <map>
#include <mutex>

#include "harness/pairing/process_launcher.h"
#include "harness/pairing/shuffled_launcher.h"
#include "harness/support/temporary.h"
#include "harness/support/whole_file.h"

namespace harness {
namespace {

const std::string start =
    "for a; do case $a in --benchmark_out=*) o=${a#*=};; --lockstep=*) t=${a#*=}; i=${t%,*}; p=${t#*,};; esac; done; "
    "turn() { head -c 1 /proc/self/fd/$i >/dev/null; printf x >/proc/self/fd/$p; }; "
    "answer() { echo '{\"benchmarks\": [{\"name\":\"a\",\"iterations\":1,\"cpu_time\":5,\"real_time\":5}]}' >$o; }; ";
const std::string good = "answer";
const std::string taking_turns = "turn; turn; turn; answer";
const std::string hangs = "sleep 9";
const std::string hangs_later = "turn; head -c 1 /proc/self/fd/$i >/dev/null; sleep 9";
const std::string keeps_writing = "truncate -s 100M $o; sleep 9";
const std::string wrote_much = "truncate -s 100M $o";

Arm arm_of(const std::string& script, double limit_s) {
  Arm arm;
  arm.suite.name = "odd";
  arm.suite.command = {"/bin/sh", "-c", start + script, "sh"};
  arm.suite.limit_s = limit_s;
  arm.listing.lockstep = true;
  return arm;
}

struct Case {
  std::string base, head, pairing, failure;
  double base_limit_s = 0.5, head_limit_s = 0.5;
};

TEST(Pairs, TheArmThatFailedIsNamed) {
  const Case cases[] = {
      {good, good, "twin", "", 20, 20},
      {taking_turns, taking_turns, "lockstep", "", 20, 20},
      {good, keeps_writing, "twin", "head: its result file outgrew 64 MiB", 20, 20},
      {keeps_writing, good, "twin", "base: its result file outgrew 64 MiB", 20, 20},
      {good, wrote_much, "twin", "head: its result file outgrew 64 MiB", 20, 20},
      {good, wrote_much, "alternate", "head: its result file outgrew 64 MiB", 20, 20},
      {taking_turns, keeps_writing, "lockstep", "head: its result file outgrew 64 MiB", 20, 20},
      {good, hangs, "twin", "head: it did not end within 0.5 s", 20},
      {good, hangs, "alternate", "head: it did not end within 0.5 s", 20},
      {taking_turns, hangs, "lockstep", "head: it did not end within 0.5 s"},
      {hangs, taking_turns, "lockstep", "base: it did not end within 0.5 s"},
      {taking_turns, hangs_later, "lockstep", "head: it did not end within 0.5 s"},
      {taking_turns, hangs, "lockstep", "head: it did not end within 1 s", 0.5, 1},
  };
  Random random(7);
  for (const Case& c : cases) {
    const Arm base = arm_of(c.base, c.base_limit_s), head = arm_of(c.head, c.head_limit_s);
    PairedTask task;
    task.task.base.name = task.task.base.suite_name = "a";
    task.task.head = task.task.base;
    task.task.base_arm = &base;
    task.task.head_arm = &head;
    task.task.pairing = c.pairing;
    task.wanted = 1;
    const auto later = std::chrono::steady_clock::now() + std::chrono::minutes(1);
    ProcessLauncher launcher;
    take_pairs(task, launcher, random, later);
    const std::string what = c.base + " | " + c.head + ", " + c.pairing;
    EXPECT_EQ(task.failure.substr(0, task.failure.find(" (")), c.failure) << what;
    EXPECT_EQ(task.base_failure, c.failure.starts_with("base: ") ? task.failure.substr(6) : "") << what;
  }
}

TEST(Pairs, TheOldVersionMayFailOnceButTheNewOneMayNot) {
  for (const bool is_old : {true, false}) {
    const TemporaryFolder folder;
    const Arm flaky = arm_of("mkdir " + folder.path + "/failed 2>/dev/null && exit 3; answer", 20);
    const Arm steady = arm_of(good, 20);
    PairedTask task;
    task.task.base.name = task.task.base.suite_name = "a";
    task.task.head = task.task.base;
    task.task.base_arm = is_old ? &flaky : &steady;
    task.task.head_arm = is_old ? &steady : &flaky;
    task.task.pairing = Pairing::alternate;
    task.wanted = 2;
    ProcessLauncher launcher;
    Random random;
    take_pairs(task, launcher, random, Deadline::max());
    EXPECT_EQ(task.failure.empty(), is_old) << task.failure;
    EXPECT_EQ(task.pairs.size(), is_old ? 2u : 0u);
  }
}

// A change may start processes or threads for work that the old version does by itself.
TEST(Pairs, ShareACoreOnlyIfBothVersionsCan) {
  const std::string computes = "i=0; while [ $i -lt 100000 ]; do i=$((i+1)); done";
  Arm alone = arm_of(computes, 20), with_child = arm_of("(" + computes + "); true", 20);
  alone.suite.kind = with_child.suite.kind = SuiteKind::command;
  Task task;
  task.base.clock = task.head.clock = wall_clock;
  task.base.twin = task.head.twin = true;
  task.pairing = Pairing::twin;
  const Task* const only[] = {&task};
  Random random(7);
  const auto why = [&](const Arm& base, const Arm& head) {
    task.base_arm = &base;
    task.head_arm = &head;
    return ProcessLauncher().turns_for(only, random);
  };
  const Arm same = alone;
  EXPECT_EQ(why(alone, same), NoSharingReason::nothing);
  EXPECT_EQ(why(with_child, alone), NoSharingReason::several_threads);
  EXPECT_EQ(why(alone, with_child), NoSharingReason::several_threads);
}

TEST(Pairs, CalibrationLaunchesEachVersionOnlyOnce) {
  const TemporaryFolder folder;
  Arm base = arm_of("echo base >> " + folder.path + "/log", 20),
      head = arm_of("echo head >> " + folder.path + "/log", 20);
  base.suite.kind = head.suite.kind = SuiteKind::command;
  Task task;
  task.base.clock = task.head.clock = wall_clock;
  task.base.twin = task.head.twin = true;
  task.base_arm = &base, task.head_arm = &head;
  task.pairing = Pairing::twin;
  Random random(7);
  ProcessLauncher launcher;
  EXPECT_EQ(calibrate(task, {}, launcher, random).failure, "");
  EXPECT_EQ(whole_file(folder.path + "/log"), "base\nhead\n");
}

TEST(Pairs, ATaskWithoutALayoutRunsTheOriginalProgram) {
  Arm arm = arm_of(good, 20);
  arm.suite.layouts = {"/layouts/are/linked/later"};
  Task task;
  task.base.name = task.base.suite_name = "a";
  task.base_arm = &arm;
  Random random(7);
  const Launch launch = ProcessLauncher().alone(task, 0, random, {});
  EXPECT_EQ(launch.failure, "");
  EXPECT_FALSE(launch.layout_seed.has_value());
}

TEST(Pairs, UntimedWorkRunsAtLowPriority) {
  const Arm arm = arm_of("[ $(nice) -ge 10 ] && answer", 20);
  Task task;
  task.base.name = task.base.suite_name = "a";
  task.base_arm = &arm;
  const Task* const only[] = {&task};
  Random random(7);
  ProcessLauncher launcher;
  const std::vector<Launcher*> places = launcher.untimed_places();
  ASSERT_FALSE(places.empty());
  EXPECT_EQ(places[0]->alone_together(only, random).at(0).failure, "");
}

TEST(Pairs, UntimedWorkAvoidsClaimedCores) {
  if (allowed_cores().size() == 1) GTEST_SKIP() << "this machine has one core";
  const TemporaryFolder folder;
  setenv("SWARMPERF_LOCK", (folder.path + "/lock").c_str(), 1);
  {
    const MachineClaim claim(1, [](const std::string&) {});
    const std::size_t others = unclaimed(machine_users(), allowed_cores()).size();
    EXPECT_LT(others, allowed_cores().size());
    const Arm arm = arm_of("[ $(env -u OMP_NUM_THREADS nproc) = " + std::to_string(others) + " ] && answer", 20);
    Task task;
    task.base.name = task.base.suite_name = "a";
    task.base.clock = wall_clock;  // so that the process isn't pinned to one core
    task.base_arm = &arm;
    Random random(7);
    ProcessLauncher launcher;
    EXPECT_EQ(launcher.untimed_places().at(0)->alone(task, 0, random, {}).failure, "");
  }
  unsetenv("SWARMPERF_LOCK");
}

TEST(Pairs, IterationSupportIsQueriedOnceForAllCores) {
  const TemporaryFolder folder;
  setenv("SWARMPERF_LOCK", (folder.path + "/lock").c_str(), 1);
  {
    ShuffledLauncher launcher;
    const auto claim = launcher.claim_machine([](const std::string&) {});
    const std::string asked = folder.path + "/asked";
    const Arm arm = arm_of("printf x >>'" + asked + "'", 20);
    for (Launcher* place : launcher.places()) EXPECT_TRUE(place->takes_iterations(arm));
    EXPECT_EQ(whole_file(asked).value_or(""), "x");
  }
  leave_cores({});  // other tests may use all cores again
  unsetenv("SWARMPERF_LOCK");
}

// Simulates two cores. Every other pair waits until the next one has begun.
class TwoCores final : public Launcher {
 public:
  std::array<Launch, 2> pair(const Task&, std::int64_t, Random&, const Meanwhile&) override {
    std::unique_lock lock(mutex_);
    const std::size_t number = ++begun_;
    changed_.notify_all();
    const bool fails = failing > 0 && number >= failing;
    at_once_ +=
        changed_.wait_for(lock, std::chrono::seconds(20), [&] { return begun_ > number || number % 2 == 0 || fails; });
    Launch launch;
    launch.samples = {{Series{}, 1, {1}}};
    launch.samples[0].series.primary = true;
    std::array<Launch, 2> launches = {launch, launch};
    if (fails) launches[1].failure = "crashed";
    return launches;
  }
  Listing list(const SuiteSpec&, const std::vector<std::string>&) override { return {}; }
  Launch alone(const Task&, std::int64_t, Random&, const Meanwhile&) override { return {}; }
  std::vector<Launcher*> places() override { return {this, this}; }
  std::size_t at_once() const { return at_once_; }
  std::size_t begun() const { return begun_; }
  std::size_t failing = 0;  // This pair and all later ones fail.

 private:
  std::mutex mutex_;
  std::condition_variable changed_;
  std::size_t begun_ = 0, at_once_ = 0;
};

TEST(Pairs, OneBenchmarkIsMeasuredOnAllCores) {
  const Arm arm = arm_of(good, 20);
  const auto measure = [&](TwoCores& launcher, std::vector<std::int64_t>& rounds) {
    PairedTask task;
    task.task.base_arm = task.task.head_arm = &arm;
    task.task.pairing = Pairing::twin;
    task.wanted = 8;
    Random random(7);
    take_pairs(task, launcher, random, Deadline::max(),
               [&](PairedTask&, std::span<const Launch> pair) { rounds.push_back(pair[0].round); });
    return task;
  };
  TwoCores healthy, broken;
  std::vector<std::int64_t> rounds;
  EXPECT_EQ(measure(healthy, rounds).pairs.size(), 8U);
  EXPECT_EQ(healthy.at_once(), 8U) << "each waited until another one ran";
  EXPECT_EQ(rounds, (std::vector<std::int64_t>{0, 1, 2, 3, 4, 5, 6, 7}));
  rounds.clear();
  broken.failing = 3;
  EXPECT_EQ(measure(broken, rounds).failure, "solo: crashed");
  EXPECT_EQ(rounds.size(), broken.begun()) << "a pair that was already running is stored, too";
  EXPECT_LE(broken.begun(), 4U) << "nothing begins after the failure";
}

// Simulates two cores. The first pair doesn't end before all others have begun.
class FirstPairIsSlow final : public Launcher {
 public:
  explicit FirstPairIsSlow(std::size_t pairs) : pairs_(pairs) {}
  std::array<Launch, 2> pair(const Task&, std::int64_t, Random&, const Meanwhile&) override {
    std::unique_lock lock(mutex_);
    changed_.notify_all();
    if (++begun_ == 1)
      was_overtaken = changed_.wait_for(lock, std::chrono::seconds(20), [&] { return begun_ == pairs_; });
    Launch launch;
    launch.samples = {{Series{}, 1, {1}}};
    launch.samples[0].series.primary = true;
    return {launch, launch};
  }
  Listing list(const SuiteSpec&, const std::vector<std::string>&) override { return {}; }
  Launch alone(const Task&, std::int64_t, Random&, const Meanwhile&) override { return {}; }
  std::vector<Launcher*> places() override { return {this, this}; }
  bool was_overtaken = false;

 private:
  const std::size_t pairs_;
  std::mutex mutex_;
  std::condition_variable changed_;
  std::size_t begun_ = 0;
};

TEST(Pairs, NoCoreWaitsForTheEndOfARound) {
  const Arm arm = arm_of(good, 20);
  std::vector<PairedTask> tasks(3);
  std::vector<PairedTask*> all;
  for (PairedTask& task : tasks) {
    task.task.base_arm = task.task.head_arm = &arm;
    task.task.pairing = Pairing::twin;
    task.pairs.resize(1);  // The first round always runs alone.
    task.wanted = 8;
    all.push_back(&task);
  }
  FirstPairIsSlow launcher(21);
  Random random(7);
  EXPECT_TRUE(take_pairs(all, launcher, random, Deadline::max(), {}));
  EXPECT_TRUE(launcher.was_overtaken);
  for (const PairedTask& task : tasks) EXPECT_EQ(task.pairs.size(), 8U);
}

// Simulates two cores, and records how many benchmarks of each suite shared a process at most.
class GroupSizes final : public Launcher {
 public:
  std::vector<std::array<Launch, 2>> pair_together(std::span<const Task* const> tasks, Random&,
                                                   const Meanwhile&) override {
    const std::lock_guard lock(mutex_);
    largest[tasks[0]->base_arm] = std::max(largest[tasks[0]->base_arm], tasks.size());
    Launch launch;
    launch.samples = {{Series{}, 1, {1}}};
    launch.samples[0].series.primary = true;
    return {tasks.size(), {launch, launch}};
  }
  std::array<Launch, 2> pair(const Task&, std::int64_t, Random&, const Meanwhile&) override { return {}; }
  Listing list(const SuiteSpec&, const std::vector<std::string>&) override { return {}; }
  Launch alone(const Task&, std::int64_t, Random&, const Meanwhile&) override { return {}; }
  std::vector<Launcher*> places() override { return {this, this}; }
  std::map<const Arm*, std::size_t> largest;

 private:
  std::mutex mutex_;
};

TEST(Pairs, AGroupIsDividedOnlyIfItWouldLeaveTheOtherCoreIdle) {
  std::array<Arm, 2> arms = {arm_of(good, 60), arm_of(good, 60)};
  for (const double first_pair_s : {0.3, 3.0}) {
    std::vector<PairedTask> tasks(20);
    std::vector<PairedTask*> all;
    for (PairedTask& task : tasks) {
      const bool is_first_suite = all.size() < 10;
      Arm& arm = arms[!is_first_suite];
      arm.listing.takes_several = true;
      arm.listing.start_s = 0.5;
      task.task.base_arm = task.task.head_arm = &arm;
      task.task.pairing = Pairing::twin;
      task.wanted = 1;
      task.pair_s = is_first_suite ? first_pair_s : 0.3;
      task.together = 10;
      all.push_back(&task);
    }
    GroupSizes launcher;
    Random random(7);
    EXPECT_TRUE(take_pairs(all, launcher, random, Deadline::max(), {}));
    EXPECT_EQ(launcher.largest[&arms[0]], first_pair_s > 1 ? 5U : 10U);
  }
}

// Both versions fail, either always or only when they run concurrently.
class BothFailLauncher final : public Launcher {
 public:
  explicit BothFailLauncher(bool always) : always_(always) {}
  std::array<Launch, 2> pair(const Task& task, std::int64_t, Random&, const Meanwhile&) override {
    Launch launch;
    launch.pairing = task.pairing;
    if (always_ || task.pairing != Pairing::alternate) launch.failure = "out of memory";
    return {launch, launch};
  }
  Listing list(const SuiteSpec&, const std::vector<std::string>&) override { return {}; }
  Launch alone(const Task&, std::int64_t, Random&, const Meanwhile&) override { return {}; }

 private:
  const bool always_;
};

TEST(Pairs, AFailureIsCommonIfEachVersionFailsAlone) {
  const Arm arm = arm_of(good, 20);
  for (const bool always : {false, true}) {
    BothFailLauncher launcher(always);
    PairedTask task;
    task.task.base_arm = task.task.head_arm = &arm;
    task.task.pairing = Pairing::twin;
    task.wanted = 1;
    Random random(7);
    take_pairs(task, launcher, random, Deadline::max());
    EXPECT_EQ(task.failure, "solo: out of memory");
    EXPECT_EQ(task.common_failure, always ? "out of memory" : "");
  }
}

Sample sample_of(std::string_view clock, MetricKind kind, const std::vector<double>& values) {
  Sample sample;
  sample.series.clock = clock;
  sample.series.kind = kind;
  sample.values = values;
  return sample;
}

// The lower quartile of these values is 2, and their median is 3.
TEST(Pairs, OnlyCpuTimeIsComparedByItsUndisturbedBatches) {
  const std::vector<double> values = {9, 1, 4, 2, 3};
  EXPECT_EQ(comparable(sample_of(cpu_clock, MetricKind::time, values)), 2);
  EXPECT_EQ(comparable(sample_of(wall_clock, MetricKind::time, values)), 3);
  EXPECT_EQ(comparable(sample_of(process_cpu_clock, MetricKind::time, values)), 3);
  EXPECT_EQ(comparable(sample_of(cpu_clock, MetricKind::count, values)), 3);
  EXPECT_EQ(comparable(sample_of(cpu_clock, MetricKind::time, {5})), 5);
}

// The core ran at half its speed starting at base's second batch, and at head's third.
TEST(Pairs, SimultaneousBatchesAreCompared) {
  const Sample base = sample_of(wall_clock, MetricKind::time, {10, 20, 20, 20, 10});
  const Sample head = sample_of(wall_clock, MetricKind::time, {11, 11, 22, 22, 11});
  const auto [first, second] = comparable(base, head);
  EXPECT_NEAR(second / first, 1.1, 1e-9);
  EXPECT_NEAR(comparable(head) / comparable(base), 0.55, 1e-9) << "as those that took turns are";
}

TEST(Pairs, UnmatchedBatchesFallBackToLaunchEstimates) {
  const Sample one = sample_of(wall_clock, MetricKind::time, {1, 2, 3}),
               other = sample_of(wall_clock, MetricKind::time, {4, 5});
  EXPECT_EQ(comparable(one, other), (std::array{2.0, 4.5}));
  const Sample none = sample_of(wall_clock, MetricKind::time, {0, 2, 3});
  EXPECT_EQ(comparable(one, none), (std::array{2.0, 2.0}));
}

TEST(Pairs, MediansAreDisplayed) {
  PairedTask task;
  task.pairs.resize(1);
  task.pairs[0][0].samples = {sample_of(cpu_clock, MetricKind::time, {9, 1, 3})};
  task.pairs[0][1].samples = {sample_of(cpu_clock, MetricKind::time, {4, 4, 4})};
  const PairedValues found = primary_values(task);
  EXPECT_EQ(found.base, std::vector<double>{3});
  EXPECT_EQ(found.head, std::vector<double>{4});
  EXPECT_EQ(found.compared, (std::vector<std::array<double, 2>>{{2, 4}}));
}

}  // namespace
}  // namespace harness
