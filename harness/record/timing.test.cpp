// Tests timing without pairs: which launches are taken, on which core, and which of them count. No process is started.
#include "harness/record/timing.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <functional>
#include <map>
#include <mutex>

#include "harness/runs/open_session.h"
#include "harness/support/temporary.h"

namespace harness {
namespace {

struct TestAnswer {
  double seconds, by_others = 0;  // `by_others`: the fraction of the core that other programs took
};
// Returns the time of a launch, given its number and whether another core measures meanwhile.
using Times = std::function<TestAnswer(std::size_t number, bool is_concurrent)>;

struct Script {
  std::map<std::string, Times> benchmarks;
  std::map<std::string, std::size_t> launches, concurrent_launches;  // without calibration
  std::map<std::string, std::int64_t> batches;                       // the number of batches in the newest launch
  double calibration_factor = 1;                                     // calibration's time, relative to a launch's
  std::mutex mutex;
};

class Core : public Launcher {
 public:
  Core(Script& script, bool is_concurrent) : script_(script), is_concurrent_(is_concurrent) {}
  Listing list(const SuiteSpec&, const std::vector<std::string>&) override { return {}; }
  Launch alone(const Task& task, std::int64_t round, Random&, const Meanwhile&) override {
    const std::lock_guard lock(script_.mutex);
    const bool is_calibration = round < 0;
    const std::size_t number = is_calibration ? 0 : script_.launches[task.base.name]++;
    script_.concurrent_launches[task.base.name] += !is_calibration && is_concurrent_;
    script_.batches[task.base.name] = task.batches;
    TestAnswer answer = script_.benchmarks.at(task.base.name)(number, is_concurrent_);
    if (is_calibration) answer.seconds *= script_.calibration_factor;
    Launch launch;
    launch.round = round;
    launch.elapsed_ns = 100'000'000 + std::int64_t(1e9 * task.base_arm->listing.start_s);
    launch.benchmarks = {task.base.name};
    launch.steal = answer.by_others;
    if (answer.seconds < 0) launch.failure = "it crashed";
    launch.samples = {{series_of(task.base, "native"), 1000, {answer.seconds, answer.seconds}}};
    return launch;
  }
  // All tasks share one process start.
  std::vector<Launch> alone_together(std::span<const Task* const> tasks, Random& random) override {
    std::vector<Launch> launches;
    for (const Task* task : tasks) {
      launches.push_back(alone(*task, 0, random, {}));
      const double others = 1 - 1 / double(tasks.size());
      launches.back().elapsed_ns -= std::int64_t(1e9 * others * task->base_arm->listing.start_s);
    }
    return launches;
  }
  std::array<Launch, 2> pair(const Task&, std::int64_t, Random&, const Meanwhile&) override { return {}; }

 private:
  Script& script_;
  const bool is_concurrent_;
};

class TwoCores final : public Core {
 public:
  explicit TwoCores(Script& script) : Core(script, false), first_(script, true), second_(script, true) {}
  std::vector<Launcher*> places() override { return {&first_, &second_}; }

 private:
  Core first_, second_;
};

class TimedAlone : public testing::Test {
 protected:
  TimingResult time(std::int64_t launches = 0) {
    std::vector<TimedTask> tasks;
    for (const auto& [name, times] : script_.benchmarks) {
      TimedTask& t = tasks.emplace_back(TimedTask{});
      t.task.base.name = name;
      t.task.base.suite_name = name.substr(name.find(':') + 1);  // without the suite's prefix
      t.task.base_arm = &arm_;
      t.task.base.clock = clock_;
    }
    TwoCores launcher(script_);
    Tools tools{*store_, launcher, *active_listener_};
    const Effort effort;
    Random random(1);
    return time_build({tools, effort, random, session_.id(), 0, launches}, {tasks});
  }
  // Returns how many stored launches count, and how many were set aside.
  std::pair<std::size_t, std::size_t> stored() {
    std::size_t count = 0, aside = 0;
    for (const Launch& launch : store_->launches(session_.id())) ++(set_aside(launch) ? aside : count);
    return {count, aside};
  }
  static Build build() {
    Build build;
    build.key = build.label = "here";
    return build;
  }

  const TemporaryFolder folder_;
  const std::unique_ptr<Store> store_ = open_sqlite(folder_.path + "/x.db", Access::write);
  OpenSession session_{*store_, {SessionKind::run, std::nullopt, std::nullopt, build()}};
  std::string clock_{cpu_clock};
  Script script_;
  Arm arm_;
  Listener listener_;
  Listener* active_listener_ = &listener_;
};

TestAnswer scattered(std::size_t number) { return {1 + 0.1 * double(number % 3)}; }

TEST_F(TimedAlone, GoesOnIfAnotherSuitesBenchmarkOfTheSameNameFails) {
  script_.benchmarks["one:sort"] = [](std::size_t, bool) { return TestAnswer{-1}; };
  script_.benchmarks["two:sort"] = [](std::size_t, bool) { return TestAnswer{1}; };
  EXPECT_EQ(time().failures.size(), 1u);
  EXPECT_GT(script_.launches["two:sort"], 0u);
}

TEST_F(TimedAlone, ThreeLaunchesSufficeIfTheyAgree) {
  script_.benchmarks["steady"] = [](std::size_t number, bool) { return TestAnswer{1 + 0.001 * double(number)}; };
  script_.benchmarks["wild"] = [](std::size_t number, bool) { return scattered(number); };
  time();
  EXPECT_EQ(script_.launches["steady"], 2u) << "and the trial";
  EXPECT_GE(script_.launches["wild"], 5u);
  EXPECT_EQ(script_.concurrent_launches["steady"], 1u) << "the first one has the machine for itself";
}

TEST_F(TimedAlone, EstimateIncludesFullStartupForTheLastBenchmark) {
  arm_.listing.takes_several = true;
  arm_.listing.start_s = 4;
  for (int i = 0; i < 9; ++i)
    script_.benchmarks["steady" + std::to_string(i)] = [](std::size_t, bool) { return TestAnswer{0.001}; };
  script_.benchmarks["wild"] = [](std::size_t number, bool) { return TestAnswer{0.001 * scattered(number).seconds}; };
  struct : Listener {
    void show(double, double left, const std::string& now) override {
      if (!now.starts_with("trying")) left_s.push_back(left);
    }
    std::vector<double> left_s;
  } recorder;
  active_listener_ = &recorder;
  time();
  EXPECT_GE(script_.launches["wild"], 5u);
  EXPECT_THAT(recorder.left_s, testing::Each(testing::AnyOf(0.0, testing::Ge(4.0))));
}

TEST_F(TimedAlone, CalibrationCountsIfALaunchAgreesWithIt) {
  script_.benchmarks["a"] = [](std::size_t, bool) { return TestAnswer{1}; };
  const auto trials = [&] {
    const std::vector<Launch> launches = store_->launches(session_.id());
    return std::ranges::count_if(launches, [](const Launch& launch) { return launch.round < 0; });
  };
  script_.calibration_factor = 1.2;
  time();
  EXPECT_EQ(script_.launches["a"], 3u);
  EXPECT_EQ(trials(), 0);
  script_.calibration_factor = 1;
  time();
  EXPECT_EQ(script_.launches["a"], 5u);
  EXPECT_EQ(trials(), 1);
}

TEST_F(TimedAlone, LongBatchesAreOnlyTimedTwice) {
  script_.benchmarks["long"] = [](std::size_t, bool) { return TestAnswer{8}; };
  time();
  EXPECT_EQ(script_.batches["long"], 2);
}

TEST_F(TimedAlone, ARequestedNumberOfLaunchesIsKept) {
  script_.benchmarks["steady"] = [](std::size_t, bool) { return TestAnswer{1}; };
  time(5);
  EXPECT_EQ(stored(), std::pair(std::size_t(5), std::size_t(0)));
}

TEST_F(TimedAlone, ABenchmarkSlowedByANeighbourIsMeasuredAlone) {
  script_.benchmarks["memory"] = [](std::size_t, bool is_concurrent) { return TestAnswer{is_concurrent ? 1.3 : 1}; };
  script_.benchmarks["other"] = [](std::size_t, bool) { return TestAnswer{1}; };
  time();
  EXPECT_EQ(script_.concurrent_launches["memory"], 1u) << "once is enough to see it";
  for (const Launch& launch : store_->launches(session_.id())) {
    const bool is_slow = launch.samples[0].values[0] > 1;
    EXPECT_EQ(set_aside(launch), is_slow) << launch.benchmarks[0];
  }
}

TEST_F(TimedAlone, DisturbedLaunchesAreRepeated) {
  script_.benchmarks["a"] = [](std::size_t number, bool) { return number == 0 ? TestAnswer{2, 0.5} : TestAnswer{1}; };
  clock_ = wall_clock;
  time();
  EXPECT_TRUE(store_->findings(session_.id()).empty());
  EXPECT_EQ(stored(), std::pair(std::size_t(3), std::size_t(1)));
}

TEST_F(TimedAlone, PersistentDisturbanceIsKeptAndReported) {
  clock_ = wall_clock;
  for (const char* name : {"a", "b"}) script_.benchmarks[name] = [](std::size_t, bool) { return TestAnswer{2, 0.5}; };
  time();
  const std::vector<Finding> findings = store_->findings(session_.id());
  ASSERT_EQ(findings.size(), 1u);
  EXPECT_EQ(findings[0].code, "W127");
  EXPECT_EQ(findings[0].subject, "a");
  EXPECT_THAT(findings[0].text, testing::HasSubstr("those of 1 more,"));
  EXPECT_EQ(stored().second, 3u) << "a quarter of the twelve launches that two benchmarks have at most";
  EXPECT_GE(stored().first, 6u);
}

TEST_F(TimedAlone, CpuTimeIgnoresOtherPrograms) {
  script_.benchmarks["a"] = [](std::size_t, bool) { return TestAnswer{1, 0.5}; };
  time();
  EXPECT_EQ(stored(), std::pair(std::size_t(3), std::size_t(0)));
}

}  // namespace
}  // namespace harness
