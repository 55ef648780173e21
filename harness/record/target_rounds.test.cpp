// Tests a run for targets on a simulated machine: which benchmarks are launched, which run together, how often they
// run, and what results the targets get.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <map>
#include <mutex>
#include <random>
#include <set>
#include <string>
#include <vector>

#include "harness/record/timing.h"
#include "harness/runs/open_session.h"
#include "harness/support/temporary.h"
#include "harness/targets/charts.h"
#include "harness/targets/scorecard.h"

namespace harness {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

// Each process gets a core that's either quick or 60 % slower, as on a virtual machine.
struct SimulatedMachine {
  std::map<std::string, double> seconds;  // seconds per operation, keyed by "name impl lane"
  std::set<std::string> crashing, skipped;
  int exit = -11;  // exit status after a crash; if it's positive, the other benchmarks still report their values
  double noise = 0, scatter = 0.002, concurrent_slowdown = 1;
  std::map<std::string, std::size_t> launches, concurrent_launches;
  std::size_t processes = 0;
  Deadline now = {};
  std::mutex mutex;
};

class SimulatedCore : public Launcher {
 public:
  SimulatedCore(SimulatedMachine& machine, bool is_concurrent) : machine_(machine), is_concurrent_(is_concurrent) {}
  Listing list(const SuiteSpec&, const std::vector<std::string>&) override { return {}; }
  Launch alone(const Task& task, std::int64_t, Random& random, const Meanwhile&) override {
    const std::array only = {&task};
    return alone_together(only, random)[0];
  }
  std::vector<Launch> alone_together(std::span<const Task* const> tasks, Random& random) override {
    return process(tasks, false, slowdown(random), random);
  }
  std::array<Launch, 2> pair(const Task&, std::int64_t, Random&, const Meanwhile&) override { return {}; }
  std::vector<std::array<Launch, 2>> pair_together(std::span<const Task* const> tasks, Random& random,
                                                   const Meanwhile&) override {
    const double factor = slowdown(random);
    const std::vector<Launch> base = process(tasks, false, factor, random), head = process(tasks, true, factor, random);
    std::vector<std::array<Launch, 2>> pairs;
    pairs.reserve(tasks.size());
    for (std::size_t i = 0; i < tasks.size(); ++i) pairs.push_back({base[i], head[i]});
    return pairs;
  }
  Deadline now() const override {
    const std::lock_guard lock(machine_.mutex);
    return machine_.now;
  }

 private:
  double slowdown(Random& random) const {
    return (random() % 2 == 0 ? 1 : 1 + machine_.noise) * (is_concurrent_ ? machine_.concurrent_slowdown : 1);
  }
  std::vector<Launch> process(std::span<const Task* const> tasks, bool is_head, double factor, Random& random) {
    const std::lock_guard lock(machine_.mutex);
    ++machine_.processes;
    std::vector<Launch> launches;
    bool has_crashed = false;
    for (const Task* task : tasks) {
      const Benchmark& b = is_head ? task->head : task->base;
      Launch& launch = launches.emplace_back();
      launch.lane = (is_head ? task->head_arm : task->base_arm)->listing.lane;
      launch.impl = b.impl;
      launch.benchmarks = {b.name};
      const std::string key = b.name + " " + b.impl + " " + launch.lane;
      ++machine_.launches[key];
      machine_.concurrent_launches[key] += is_concurrent_;
      has_crashed = has_crashed || machine_.crashing.contains(b.name);
      launch.skipped = machine_.skipped.contains(b.name);
      if (launch.skipped) launch.failure = "pmccabe is needed";
      const double value = machine_.seconds.at(key) * factor * std::normal_distribution(1.0, machine_.scatter)(random);
      if (!launch.skipped) launch.samples = {{series_of(b, launch.lane), 1, {value, value}}};
      launch.elapsed_ns = std::int64_t(1e9 * std::max(0.05, value));
      machine_.now += std::chrono::nanoseconds(launch.elapsed_ns);
    }
    for (Launch& launch : launches) {
      if (!has_crashed) continue;
      launch.failure = machine_.exit < 0 ? "killed by signal 11" : "it exited with 1";
      launch.exit = machine_.exit;
      launch.skipped = false;
      if (machine_.exit < 0 || machine_.crashing.contains(launch.benchmarks[0])) launch.samples.clear();
    }
    return launches;
  }

  SimulatedMachine& machine_;
  const bool is_concurrent_;
};

class SimulatedCores final : public SimulatedCore {
 public:
  explicit SimulatedCores(SimulatedMachine& machine)
      : SimulatedCore(machine, false), first_(machine, true), second_(machine, true) {}
  std::vector<Launcher*> places() override { return {&first_, &second_}; }

 private:
  SimulatedCore first_, second_;
};

struct LineRecorder : Listener {
  std::vector<std::string> lines;
  void say(const std::string& line) override { lines.push_back(line); }
};

class TimedInRounds : public testing::Test {
 protected:
  TimedInRounds() {
    simd_.listing.lane = "node/simd";
    scalar_.listing.lane = "node/scalar";
    scalar_.lane_arguments = {"--variant=scalar"};
    simd_.listing.declared = scalar_.listing.declared = true;
    simd_.listing.lockstep = scalar_.listing.lockstep = true;
  }
  Task& offer(const std::string& name, const std::string& impl, const Arm& arm, double seconds) {
    machine_.seconds[name + " " + impl + " " + arm.listing.lane] = seconds;
    Task& task = offered_.emplace_back();
    task.base.name = task.base.suite_name = name;
    task.base.impl = impl;
    task.base.single_threaded = true;
    task.base_arm = &arm;
    return task;
  }
  void target(const std::string& benchmark, const std::string& limit, const std::string& versus = "") {
    budget::Budget& b = targets_.budgets.emplace_back();
    b.benchmark = benchmark;
    b.target = budget::parse_target(limit, "target");
    b.versus = versus;
  }
  // Returns the results of the targets, as they're read from the database.
  std::vector<BudgetResult> run(double limit_s = 0) {
    Build build;
    build.key = build.label = "here";
    OpenSession session(*store_, {SessionKind::run, std::nullopt, std::nullopt, build});
    SimulatedCores launcher(machine_);
    Tools tools{*store_, launcher, listener_};
    Random random(1);
    const Effort effort;
    const TimingPlan plan{selected_, targets_.budgets, needs_of(targets_.budgets, chart_rows_, offered_), offered_};
    failures_ = time_build({tools, effort, random, session.id(), limit_s, 0}, plan).failures;
    session.done();
    return budget::scorecard(targets_, *store_, session.record().machine.machine_class).budgets;
  }

  const TemporaryFolder folder_;
  const std::unique_ptr<Store> store_ = open_sqlite(folder_.path + "/x.db", Access::write);
  SimulatedMachine machine_;
  LineRecorder listener_;
  Arm simd_, scalar_;
  std::vector<Task> offered_;
  std::vector<TimedTask> selected_;
  budget::Targets targets_;
  std::vector<budget::Budget> chart_rows_;
  std::vector<BenchmarkFailure> failures_;
};

TEST_F(TimedInRounds, ThePointsOfLineChartsTakeTurns) {
  for (const char* name : {"ring/n=10", "ring/n=5", "star/n=10", "star/n=5", "mesh/n=10", "mesh/n=5"})
    offer(name, "own", simd_, 1e-6);
  chart_rows_ = budget::chart_rows(budget::parse_charts(R"(chart = [
    {title = "a", across = "n", rows = [{benchmark = "ring/n=*"}, {benchmark = "star/n=*"}]},
    {title = "b", across = "n", rows = [{benchmark = "mesh/n=*"}, {benchmark = "star/n=*"}]}])",
                                                        ""));
  run();
  std::map<std::int64_t, std::string> last_digits;  // by round
  for (const Launch& launch : store_->launches(1)) {
    EXPECT_EQ(launch.pairing, Pairing::alternate);
    last_digits[launch.round] += launch.benchmarks[0].back();
  }
  EXPECT_EQ(last_digits.size(), 9U);
  for (const auto& [round, digits] : last_digits) EXPECT_EQ(digits, "555000");
}

TEST_F(TimedInRounds, PairsDecideARatioDespiteNoiseBetweenProcesses) {
  machine_.noise = 0.6;
  offer("core/dot", "own", simd_, 1e-6);
  offer("core/dot", "own", scalar_, 4.2e-6);
  offer("core/dot", "naive", simd_, 5.7e-6);
  target("core/dot", ">= 4x", "lane=node/scalar");
  target("core/dot", ">= 6x", "impl=naive");
  const std::vector<BudgetResult> results = run();
  EXPECT_EQ(results[0].status, TargetStatus::met);
  EXPECT_NEAR(results[0].value.value_or(0), 4.2, 0.03);
  EXPECT_EQ(results[1].status, TargetStatus::missed);
  EXPECT_NEAR(results[1].value.value_or(0), 5.7, 0.03);
}

TEST_F(TimedInRounds, OnlyTargetsNearTheirLimitGetMoreRounds) {
  const std::map<std::string, double> speedups = {{"far", 20}, {"near", 4.2}, {"on", 4}};
  for (const auto& [name, speedup] : speedups) {
    offer(name, "own", simd_, 1e-6);
    offer(name, "naive", simd_, speedup * 1e-6);
    target(name, ">= 4x", "impl=naive");
  }
  offer("unused", "own", simd_, 1e-6);
  run();
  EXPECT_EQ(machine_.launches["far naive node/simd"], 3U);
  EXPECT_EQ(machine_.launches["near naive node/simd"], 6U);
  EXPECT_EQ(machine_.launches["on naive node/simd"], 24U);
  EXPECT_EQ(machine_.launches["unused own node/simd"], 0U);
  EXPECT_EQ(listener_.lines.front(), "Measuring 3 benchmarks") << "the summary doesn't count implementations, either";
}

TEST_F(TimedInRounds, AFullRunDecidesTargetsInTheSameWay) {
  for (const bool is_declared : {true, false}) {
    simd_.listing.declared = is_declared;
    offered_.clear(), targets_.budgets.clear(), machine_.launches.clear();
    selected_ = {
        {offer("far", "own", simd_, 1e-6)}, {offer("on", "own", simd_, 1e-6)}, {offer("other", "own", simd_, 1e-6)}};
    offer("far", "naive", simd_, 20e-6);
    offer("on", "naive", simd_, 4e-6);
    for (const char* name : {"far", "on"}) target(name, ">= 4x", "impl=naive");
    EXPECT_EQ(run()[0].status, TargetStatus::met);
    EXPECT_LE(machine_.launches["far naive node/simd"], 5U) << "three pairs, and its calibration";
    EXPECT_GE(machine_.launches["on naive node/simd"], 24U);
    EXPECT_GE(machine_.launches["other own node/simd"], 3U);
  }
}

TEST_F(TimedInRounds, ASlowValueFarFromItsLimitIsOnlyMeasuredTwice) {
  for (const auto& [name, limit] : std::map<std::string, std::string>{{"far", "< 60 s"}, {"near", "< 2.2 s"}}) {
    offer(name, "own", simd_, 2);
    target(name, limit);
  }
  EXPECT_EQ(run()[0].status, TargetStatus::met);
  EXPECT_EQ(machine_.launches["far own node/simd"], 2U);
  EXPECT_GE(machine_.launches["near own node/simd"], 3U);
}

TEST_F(TimedInRounds, SlowTargetsLeaveTimeForQuickOnes) {
  offer("quick", "own", simd_, 1e-6);
  target("quick", "< 1 us");
  for (const char* name : {"slow/a", "slow/b", "slow/c"}) {
    offer(name, "own", simd_, 4);
    target(name, "< 4 s");
  }
  run();
  EXPECT_GE(machine_.launches["quick own node/simd"], 24U);
  EXPECT_GE(machine_.launches["slow/a own node/simd"], 3U);
}

TEST_F(TimedInRounds, AnUndecidedMustHaveGetsAllOfTheExtraTime) {
  offer("long", "own", simd_, 200);  // This makes the extra time as long as it gets.
  target("long", "< 1000 s");
  for (const char* name : {"other", "must"}) {
    offer(name, "own", simd_, 5);
    target(name, "< 5 s");
  }
  targets_.budgets.back().tier = must_have;
  run();
  EXPECT_GE(machine_.launches["must own node/simd"], 12U) << "two usual launches, and ten that fit into a minute";
  EXPECT_LE(machine_.launches["other own node/simd"], 3U);
}

TEST_F(TimedInRounds, OneClearMissDecidesATargetOfManyBenchmarks) {
  for (const char* name : {"core/a", "core/b"}) offer(name, "own", simd_, 1e-6);
  offer("core/a", "naive", simd_, 4e-6);
  offer("core/b", "naive", simd_, 2e-6);
  target("core/*", ">= 4x", "impl=naive");
  EXPECT_EQ(run()[0].status, TargetStatus::missed);
  EXPECT_EQ(machine_.launches["core/a naive node/simd"], 3U);
}

TEST_F(TimedInRounds, ASlowBaselineIsCalledOnce) {
  offer("gemm", "own", simd_, 2);
  offer("gemm", "own", scalar_, 40);
  target("gemm", ">= 4x", "lane=node/scalar");
  EXPECT_EQ(run()[0].status, TargetStatus::met);
  EXPECT_EQ(machine_.launches["gemm own node/scalar"], 1U);
}

TEST_F(TimedInRounds, TheHistoryOnlyGetsTimesThatHadTheMachineToThemselves) {
  machine_.concurrent_slowdown = 1.3;
  offer("dot", "own", simd_, 1e-3);
  offer("dot", "naive", simd_, 8e-3);
  offer("threads", "own", simd_, 1e-3).base.clock = wall_clock;
  target("dot", ">= 4x", "impl=naive");
  target("dot", "< 1.2 ms");
  target("threads", "< 1.2 ms");
  const std::vector<BudgetResult> results = run();
  EXPECT_NEAR(results[0].value.value_or(0), 8, 0.1);
  EXPECT_NEAR(results[1].value.value_or(0), 1e-3, 1e-5);
  EXPECT_EQ(machine_.concurrent_launches["dot naive node/simd"], 3U);
  EXPECT_EQ(machine_.concurrent_launches["threads own node/simd"], 0U);
}

TEST_F(TimedInRounds, ABoundIsOnlyMeasuredOnIdleCores) {
  offer("gemm", "own", simd_, 1e-3);
  offer("gemm", "peak", simd_, 0.8e-3);
  target("gemm", ">= 0.7x", "impl=peak");
  target("gemm", "< 0.5 ms");
  targets_.budgets.back().bound = "impl=peak";
  EXPECT_NEAR(run()[0].value.value_or(0), 0.8, 0.01);
  EXPECT_EQ(machine_.concurrent_launches["gemm own node/simd"], 0U);
  EXPECT_EQ(machine_.concurrent_launches["gemm peak node/simd"], 0U);
}

TEST_F(TimedInRounds, AShareOfABoundGetsThreePairsEvenIfTheyTakeSeconds) {
  offer("gemm", "own", simd_, 0.6);
  offer("gemm", "peak", simd_, 0.5);
  target("gemm", ">= 0.1x", "impl=peak");
  target("gemm", "< 1 ms");
  targets_.budgets.back().bound = "impl=peak";
  run();
  EXPECT_EQ(machine_.launches["gemm peak node/simd"], 3U);
}

TEST_F(TimedInRounds, ManyBenchmarksShareAProcess) {
  for (int i = 0; i < 20; ++i) {
    offer("core/" + std::to_string(i), "own", simd_, 1e-6);
    offer("core/" + std::to_string(i), "own", scalar_, 9e-6);
  }
  target("core/*", ">= 4x", "lane=node/scalar");
  EXPECT_EQ(run()[0].status, TargetStatus::met);
  EXPECT_EQ(machine_.processes, 9U) << "in each of three rounds, a pair of processes and one for the history";
}

TEST_F(TimedInRounds, ACrashFailsOnlyItsBenchmarkAndASkipIsNotAFailure) {
  for (const char* name : {"core/crashes", "core/skips", "core/works"}) {
    offer(name, "own", simd_, 1e-6);
    target(name, "< 1 s");
  }
  machine_.crashing = {"core/crashes"};
  machine_.skipped = {"core/skips"};
  const std::vector<BudgetResult> results = run();
  EXPECT_THAT(results[0].note, HasSubstr("core/crashes failed in session #1: killed by signal 11"));
  EXPECT_EQ(results[1].note, "core/skips was skipped: pmccabe is needed");
  EXPECT_EQ(results[2].status, TargetStatus::met);
  EXPECT_THAT(failures_, ElementsAre(testing::Field(&BenchmarkFailure::skipped, false),
                                     testing::Field(&BenchmarkFailure::skipped, true)));
}

TEST_F(TimedInRounds, AReportedFailureDoesNotRelaunchOtherBenchmarks) {
  for (const char* name : {"core/wrong", "core/works"}) offer(name, "own", simd_, 1e-6);
  target("core/*", "< 1 s");
  machine_.crashing = {"core/wrong"};
  machine_.exit = 1;
  run();
  EXPECT_EQ(failures_.size(), 1U);
  EXPECT_EQ(machine_.launches["core/works own node/simd"], 3U);
}

TEST_F(TimedInRounds, TheFirstRoundCompletesDespiteTheTimeLimit) {
  for (const char* name : {"a", "b"}) offer(name, "own", simd_, 1e-6);
  target("*", "< 1 s");
  run(0.001);
  EXPECT_EQ(machine_.launches["a own node/simd"], 1U);
  EXPECT_EQ(machine_.launches["b own node/simd"], 1U);
}

}  // namespace
}  // namespace harness
