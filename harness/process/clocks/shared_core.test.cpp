#include "harness/process/clocks/shared_core.h"

#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <tuple>

#include "harness/process/clocks/fair_clock/summary.h"
#include "harness/process/machine/machine.h"
#include "harness/process/suite.h"
#include "harness/support/measuring.test.h"
#include "harness/support/temporary.h"

namespace harness {
namespace {

const std::string binaries = SWARMPERF_BINARIES;

TEST(SharedCore, RequiresASingleThreadThatReadsTheFairClock) {
  harness::mark_as_measuring();
  struct Case {
    std::vector<std::string> command;
    NoSharingReason why;
  };
  const Case cases[] = {
      {{binaries + "/clock_probe", "compute"}, NoSharingReason::nothing},
      {{binaries + "/clock_probe", "silent"}, NoSharingReason::other_clock},
      {{binaries + "/clock_probe", "thread"}, NoSharingReason::several_threads},
      {{binaries + "/clock_probe", "thread", "reads the clock"}, NoSharingReason::several_threads},
      {{"/bin/sh", "-c", binaries + "/clock_probe compute; exit 0"}, NoSharingReason::nothing},
      {{"/usr/bin/env", "LD_PRELOAD=", binaries + "/clock_probe", "compute"}, NoSharingReason::not_loaded},
      {{binaries + "/scripted_times"}, NoSharingReason::not_loaded}};  // it's linked statically
  for (const Case& c : cases) {
    Command command;
    command.arguments = c.command;
    const TemporaryFolder folder;
    load_shared_core_clock(command, folder.path);
    run(command, {});
    EXPECT_EQ(int(no_sharing_reason(command)), int(c.why)) << c.command[0] << " " << c.command.back();
  }
}

// JMH measures in a thread that it starts, and whose name Java shortens for the kernel. The benchmark may hand its work
// to yet another thread.
TEST(SharedCore, UsesTheThreadThatTheToolNames) {
  const auto why = [](const std::vector<std::string>& threads) {
    Command command;
    command.arguments = {binaries + "/clock_probe", "thread"};
    command.arguments.insert(command.arguments.end(), threads.begin(), threads.end());
    command.added[fair_clock::thread_variable] = "org.x.Sort.run-jmh-worker-1";
    const TemporaryFolder folder;
    load_shared_core_clock(command, folder.path);
    run(command, {});
    return no_sharing_reason(command);
  };
  EXPECT_EQ(why({"org.x.Sort.run-"}), NoSharingReason::nothing);
  EXPECT_EQ(why({"org.x.S..rker-1"}), NoSharingReason::nothing);
  EXPECT_EQ(why({"org.x.Sort.run-", "pool-1-thread-1"}), NoSharingReason::several_threads);
}

TEST(SharedCore, IsDisabledIfAnyBenchmarkWaitsForOtherThreads) {
  Command command;
  const TemporaryFolder folder;
  load_shared_core_clock(command, folder.path);
  const std::string summary = command.added.at(fair_clock::summary_variable);
  std::ofstream(summary) << "2000 0 0\n";
  std::ofstream(summary + ".measured") << "1000 0 0\n10 990 990\n";
  EXPECT_EQ(no_sharing_reason(command), NoSharingReason::several_threads);
}

// Google Benchmark reads the time of day unless CMake built it. A process that reads no fair clock is `other_clock`.
TEST(SharedCore, GivesGoogleBenchmarkAFairTimeOfDay) {
  SuiteSpec suite;
  suite.command = {"/bin/sh", "-c", "exec date"};
  Listing listing;
  listing.loads_libraries = true;
  LaunchRequest request;
  request.benchmarks.emplace_back().suite_name = "BM_Sum";
  request.compares_clocks = true;
  const PreparedLaunch prepared(suite, listing, request);
  run(prepared.command(), {});
  EXPECT_NE(int(no_sharing_reason(prepared.command())), int(NoSharingReason::other_clock));
  EXPECT_NE(int(no_sharing_reason(prepared.command())), int(NoSharingReason::not_loaded));
}

TEST(SharedCore, IsDisabledIfTheUserPreloadsALibrary) {
  EXPECT_TRUE(has_shared_core_clock());
  setenv("LD_PRELOAD", "", 1);
  EXPECT_FALSE(has_shared_core_clock());
  unsetenv("LD_PRELOAD");
}

TEST(SharedCore, IsDisabledForJavaBefore17) {
  Command command;
  command.arguments = {binaries + "/clock_probe", "compute"};
  const TemporaryFolder folder;
  load_shared_core_clock(command, folder.path);
  command.added["LD_PRELOAD"] += ":" + binaries + "/libjvm.so";
  run(command, {});
  EXPECT_EQ(int(no_sharing_reason(command)), int(NoSharingReason::other_clock));
}

TEST(SharedCore, SubtractsTheWaitTimeOfASingleThreadedProgram) {
  harness::mark_as_measuring();
  const auto run_and_report = [](const std::vector<std::string>& arguments, std::size_t at_once) {
    const TemporaryFolder folder;
    std::vector<Command> commands(at_once);
    for (std::size_t i = 0; i < at_once; ++i) {
      commands[i].arguments = arguments;
      commands[i].cores = {measuring_core()};
      commands[i].measured = true;
      std::filesystem::create_directory(folder.path + std::to_string(i));
      ask_for_waiting(commands[i], folder.path + std::to_string(i));
    }
    double elapsed_ns = 0, own_ns = 0;
    const std::vector<Outcome> outcomes = run_all(commands, std::vector(at_once, Limits()));
    for (std::size_t i = 0; i < at_once; ++i) {
      elapsed_ns += double(outcomes[i].elapsed_ns);
      own_ns += double(elapsed_without_waiting_ns(commands[i], outcomes[i]));
    }
    const NoSharingReason why = no_sharing_reason(commands[0]);
    for (std::size_t i = 0; i < at_once; ++i) std::filesystem::remove_all(folder.path + std::to_string(i));
    return std::tuple(elapsed_ns, own_ns, why);
  };
  // Each probe computes for a tenth of a second.
  const auto [elapsed_ns, own_ns, why] = run_and_report({binaries + "/clock_probe", "compute"}, 3);
  EXPECT_EQ(why, NoSharingReason::nothing);
  EXPECT_GT(elapsed_ns, 0.45e9) << "they did not share a core, so this test has seen nothing";
  EXPECT_GE(own_ns, 0.3e9);
  EXPECT_LT(own_ns, 0.67 * elapsed_ns);
  EXPECT_EQ(std::get<2>(run_and_report({binaries + "/clock_probe", "thread"}, 1)), NoSharingReason::several_threads);
  EXPECT_EQ(std::get<2>(run_and_report({"/bin/sh", "-c", binaries + "/clock_probe compute; exit 0"}, 1)),
            NoSharingReason::several_threads);
}

}  // namespace
}  // namespace harness
