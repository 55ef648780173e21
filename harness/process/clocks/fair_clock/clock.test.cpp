// Tests the clock with processes that share a core, as both versions of a pair do. Their times are compared with their
// CPU time, which other processes don't affect, so nothing here needs a quiet machine.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstring>
#include <fstream>
#include <sstream>

#include "harness/process/clocks/fair_clock/clock_readings.h"
#include "harness/process/clocks/fair_clock/self_check.h"
#include "harness/process/clocks/fair_clock/warm_up_jump.h"
#include "harness/process/machine/machine.h"
#include "harness/process/process.h"
#include "harness/support/measuring.test.h"
#include "harness/support/temporary.h"
#include "harness/support/whole_file.h"

namespace harness {
namespace {

const std::string probe = SWARMPERF_BINARIES "/clock_probe", library = SWARMPERF_BINARIES "/swarmperf-clock.so";

// Runs several probes at once on one core, and returns the numbers that each printed.
std::vector<std::vector<double>> run_probes(const std::string& mode, std::map<std::string, std::string> environment,
                                            int count = 3, const std::string& extra_library = {}) {
  Command command;
  command.arguments = {probe, mode};
  command.cores = {measuring_core()};
  command.output = Command::Keep::whole;
  command.added = std::move(environment);
  command.added["LD_PRELOAD"] = library + (extra_library.empty() ? "" : ":" + extra_library);
  std::vector<std::vector<double>> printed;
  for (const Outcome& outcome :
       run_all(std::vector(std::size_t(count), command), std::vector(std::size_t(count), Limits()))) {
    EXPECT_EQ(outcome.exit, 0) << outcome.failure << outcome.errors;
    std::istringstream numbers(outcome.output);
    printed.emplace_back();
    for (double number = 0; numbers >> number;) printed.back().push_back(number);
  }
  return printed;
}

class FairClock : public testing::TestWithParam<std::string> {
 protected:
  // Without rseq, the clock relies on the time since its last update, as with glibc before 2.35.
  std::map<std::string, std::string> environment_ = {{"GLIBC_TUNABLES", GetParam()}};
};

TEST_P(FairClock, StopsWhileAThreadWaitsForItsProcessor) {
  harness::mark_as_measuring();
  double kernel_time = 0, cpu_time = 0;
  for (const auto& times : run_probes("compute", environment_)) {
    ASSERT_EQ(times.size(), 3u);
    EXPECT_NEAR(times[0] / times[1], 1, 0.3);
    cpu_time += times[1];
    kernel_time += times[2];
  }
  EXPECT_GT(kernel_time, 1.5 * cpu_time) << "they did not share a core, so this test has seen nothing";
}

TEST_P(FairClock, RunsOnAfterAnotherThreadHasWaitedForLong) {
  harness::mark_as_measuring();
  const std::vector<double> times = run_probes("after_thread", environment_, 1).at(0);
  EXPECT_NEAR(times.at(0) / times.at(1), 1, 0.3);
}

TEST_P(FairClock, NeverGoesBackwards) {
  for (const auto& shortest : run_probes("readings", environment_))
    EXPECT_THAT(shortest, testing::ElementsAre(testing::Ge(0)));
}

INSTANTIATE_TEST_SUITE_P(ByLibrary, FairClock, testing::Values("", "glibc.pthread.rseq=0"),
                         [](const auto& param_info) { return param_info.param.empty() ? "WithRseq" : "WithoutRseq"; });

// The program reads the clock before and after it computes.
TEST(ReadingsOfTheClock, AreRecordedIfAFileIsNamed) {
  const TemporaryFolder folder;
  const std::string file = folder.path + "/readings";
  const auto printed = run_probes("compute", {{fair_clock::readings_variable, file}}, 1);
  const std::string bytes = whole_file(file).value_or("");
  std::vector<std::int64_t> intervals_ns(bytes.size() / sizeof(std::int64_t));
  std::memcpy(intervals_ns.data(), bytes.data(), intervals_ns.size() * sizeof(std::int64_t));
  EXPECT_THAT(intervals_ns, testing::ElementsAre(testing::_, std::int64_t(printed.at(0).at(0))));
}

TEST(TrialsOfTheClock, AreDetectedByTheirLengthDespiteInterruptions) {
  fair_clock::ResolutionTrialDetector trials;
  std::vector<int> ends;
  int reading = 0;
  const auto read = [&](bool follows_a_pause) {
    ++reading;
    if (trials.end_with_reading(follows_a_pause)) ends.push_back(reading);
  };
  for (const int length : {10'000, 20'000}) {
    read(true);  // when the trial begins
    for (int i = 0; i <= length; ++i) read(i % 350 == 0);
    read(true);
  }
  EXPECT_THAT(ends, testing::ElementsAre(10'003, 30'006));
}

// The clock only gets ahead of the kernel's if it's set forward. An interruption can hide the trial, hence the retries.
TEST(ReadingsOfTheClock, SetTheClockForwardAfterAResolutionTrial) {
  harness::mark_as_measuring();
  const TemporaryFolder folder;
  const auto is_set_forward = [&] {
    const auto took_ns =
        run_probes("resolution", {{fair_clock::readings_variable, folder.path + "/readings"}}, 1).at(0);
    return took_ns.at(0) > took_ns.at(1);
  };
  int tries = 20;
  while (!is_set_forward()) ASSERT_GT(--tries, 0);
}

TEST(WarmUpOfCriterion, EndsWithAJumpUnlessTheProgramHasWrittenSince) {
  if (!whole_file("/proc/thread-self/io")) GTEST_SKIP() << "the kernel doesn't count writes";
  const auto jump_ns = [](const std::string& mode) {
    return run_probes(mode, {{fair_clock::short_second_variable, "500000"}}, 1).at(0).at(0);
  };
  EXPECT_GT(jump_ns("warm_up"), 1e9);
  EXPECT_LT(jump_ns("after_warm_up"), 1e9);
}

// By the kernel's clock, the deadline has passed before the wait begins.
class Deadlines : public testing::TestWithParam<std::string> {};
TEST_P(Deadlines, FollowTheProgramsClock) {
  for (const auto& waited : run_probes(GetParam(), {}, 2)) EXPECT_THAT(waited, testing::ElementsAre(testing::Ge(19e6)));
}
INSTANTIATE_TEST_SUITE_P(Functions, Deadlines,
                         testing::Values("pthread_cond_timedwait", "pthread_cond_clockwait", "pthread_mutex_clocklock",
                                         "sem_clockwait", "clock_nanosleep", "timerfd_settime", "futex"),
                         [](const auto& param_info) { return param_info.param; });

TEST(DeadlinesOfASharedCore, HoldIfTheThreadIsPreemptedBeforeTheWait) {
  for (const auto& waited : run_probes("pthread_mutex_clocklock", {}, 3, SWARMPERF_BINARIES "/waits_first.so"))
    EXPECT_THAT(waited, testing::ElementsAre(testing::Ge(19e6)));
}

// run_probes() checks that the probes succeed.
TEST(DeadlinesOfASharedCore, AreForwardedToTheCurrentSymbolVersion) {
  for (const char* function : {"pthread_cond_timedwait", "timer_settime"})
    run_probes(function, {}, 2, SWARMPERF_BINARIES "/old_versions.so");
}

TEST(SelfCheckOfASharedCore, ReportsNothingIfTimedWaitsAreBroken) {
  const TemporaryFolder folder;
  const auto report_with = [&](const std::string& extra_library) {
    const std::string file = folder.path + "/told";
    std::ofstream(file).flush();
    run_probes("silent", {{fair_clock::check_variable, file}}, 1, extra_library);
    return whole_file(file).value();
  };
  EXPECT_NE(report_with(""), "");
  EXPECT_EQ(report_with(SWARMPERF_BINARIES "/cannot_wait.so"), "");
}

}  // namespace
}  // namespace harness
