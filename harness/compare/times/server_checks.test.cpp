#include "harness/compare/times/server_checks.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "harness/compare/times/sampling.h"
#include "harness/pairing/server_turns.h"

namespace harness {
namespace {

struct ScriptedServer {
  double time_s = 0.05, request_bytes = 100, response_bytes = 1000;  // 0 bytes: not counted
  std::int64_t requests = 1;
  double first_load_ms = 1000 * time_s;
};

// Returns pairs of scripted servers in place of real ones.
class ScriptedServers final : public Launcher {
 public:
  std::array<ScriptedServer, 2> versions;

  Listing list(const SuiteSpec&, const std::vector<std::string>&) override { return {}; }
  Launch alone(const Task&, std::int64_t, Random&, const Meanwhile&) override { return {}; }
  std::array<Launch, 2> pair(const Task& task, std::int64_t, Random& random, const Meanwhile&) override {
    std::array<Launch, 2> launches;
    for (const std::size_t side : {0u, 1u}) {
      const ScriptedServer& server = versions[side];
      const double time_s = server.time_s * (1 + 1e-5 * double(random() % 100));
      Launch& launch = launches[side];
      launch.samples = {{series_of(task.base, "process"), server.requests, {time_s}}};
      launch.batches = {{0, time_s}};
      launch.peak_rss_bytes = std::int64_t(side + 1) << 20;
      if (server.response_bytes == 0) continue;
      for (const auto& [metric, bytes] : {std::pair(server_metrics::request_bytes, server.request_bytes),
                                          {server_metrics::response_bytes, server.response_bytes},
                                          {server_metrics::first_load_ms, server.first_load_ms},
                                          {server_metrics::later_load_ms, 1000 * server.time_s}})
        launch.samples.push_back(
            {{.benchmark = "api/cpu", .metric = std::string(metric), .primary = false}, 1, {bytes}});
    }
    return launches;
  }
};

// Returns the verdict, the codes of the findings, and the note.
std::string checked_server_verdict(const ScriptedServer& base, const ScriptedServer& head) {
  Arm arm;
  arm.suite.kind = SuiteKind::server;
  arm.suite.name = "api";
  TimeState state;
  Task& task = state.measured.task;
  task.base.name = "api/cpu";
  task.base.clock = process_cpu_clock;
  task.head = task.base;
  task.base_arm = task.head_arm = &arm;
  task.pairing = Pairing::lockstep;
  ScriptedServers launcher;
  launcher.versions = {base, head};
  Random random;
  const Policy policy;
  sample_until_decided(std::array<PairedState*, 1>{&state}, launcher, random, {.policy = policy});
  gate::Evidence evidence = evidence_of(state);
  std::string codes;
  for (const Finding& finding : check_server(evidence, state.measured, policy)) codes += " " + finding.code;
  for (const Task& first_load : first_loads_to_measure(std::span(&state, 1))) codes += " and " + first_load.base.name;
  const Verdict verdict = gate::decide(evidence, policy, today());
  return verdict.verdict.text() + codes + ": " + verdict.note.text();
}

TEST(ServerChecks, ShowThePeakMemory) {
  EXPECT_THAT(checked_server_verdict({}, {.time_s = 0.02}),
              testing::AllOf(testing::StartsWith("faster: "), testing::HasSubstr("1.000 MiB before, 2.000 MiB now")));
}

TEST(ServerChecks, RefuseASpeedUpIfTheResponsesDiffer) {
  for (const double bytes : {100, 5000}) {
    EXPECT_THAT(checked_server_verdict({}, {.time_s = 0.02, .response_bytes = bytes}),
                testing::StartsWith("incomparable: it takes less time, but sends"));
  }
  EXPECT_THAT(checked_server_verdict({}, {.time_s = 0.1, .response_bytes = 100}), testing::StartsWith("slower W190"));
  EXPECT_THAT(checked_server_verdict({}, {.time_s = 0.02, .response_bytes = 0}), testing::StartsWith("faster W191"));
}

TEST(ServerChecks, GiveTheFirstLoadARowIfLaterOnesAreSparedWork) {
  const auto has_row = testing::StartsWith("same and api (first run)/cpu: ");
  EXPECT_THAT(checked_server_verdict({.first_load_ms = 200}, {.first_load_ms = 200}), has_row);
  EXPECT_THAT(checked_server_verdict({}, {.first_load_ms = 72}), has_row);
  EXPECT_THAT(checked_server_verdict({.first_load_ms = 72}, {.first_load_ms = 72}), testing::StartsWith("same: "));
  EXPECT_THAT(checked_server_verdict({}, {.time_s = 0.2, .first_load_ms = 260}), testing::StartsWith("slower: "));
}

TEST(ServerChecks, RefuseAScriptThatSendsLessInTheSameTime) {
  EXPECT_THAT(checked_server_verdict({}, {.request_bytes = 90, .response_bytes = 900}),
              testing::StartsWith("incomparable: the load seems to run for a fixed time"));
  EXPECT_THAT(checked_server_verdict({.requests = 200}, {.request_bytes = 90, .requests = 200}),
              testing::StartsWith("same: "));
}

// Its CPU time is clearly slower, and its wall time is too noisy for a verdict.
class NoisyWallTimes final : public Launcher {
 public:
  std::size_t starts = 0;

  Listing list(const SuiteSpec&, const std::vector<std::string>&) override { return {}; }
  Launch alone(const Task&, std::int64_t, Random&, const Meanwhile&) override { return {}; }
  std::array<Launch, 2> pair(const Task& task, std::int64_t, Random& random, const Meanwhile& meanwhile) override {
    return pair_together(std::array{&task}, random, meanwhile)[0];
  }
  std::vector<std::array<Launch, 2>> pair_together(std::span<const Task* const> tasks, Random&,
                                                   const Meanwhile&) override {
    ++starts;
    const double noise = (starts % 2 == 0 ? 1 : -1) * (0.2 + 1e-3 * double(starts));
    std::vector<std::array<Launch, 2>> pairs;
    for (const Task* task : tasks) {
      const double ratio = task->base.clock == wall_clock ? std::exp(noise) : 1.3 + noise / 100;
      auto& launches = pairs.emplace_back();
      for (const std::size_t side : {0u, 1u}) {
        launches[side].samples = {{series_of(task->base, "process"), 1, {side == 0 ? 0.05 : 0.05 * ratio}}};
        launches[side].batches = {{0, 0.05}};
      }
    }
    return pairs;
  }
};

TEST(ServerConfirmation, UsesTheLaunchesThatTheOtherClockStillNeeds) {
  Arm arm;
  arm.suite.kind = SuiteKind::server;
  arm.suite.name = "api";
  arm.suite.server.loads.emplace_back();
  std::array<TimeState, 2> states;
  for (const std::size_t i : {0u, 1u}) {
    Task& task = states[i].measured.task;
    task.base.name = task.base.suite_name = i == 0 ? "api/cpu" : "api/wall";
    task.base.clock = i == 0 ? process_cpu_clock : wall_clock;
    task.head = task.base;
    task.base_arm = task.head_arm = &arm;
    task.pairing = Pairing::lockstep;
  }
  NoisyWallTimes launcher;
  Random random;
  std::string events;
  const auto record = [&](char letter) {
    return [&events, letter](const PairedTask& task, std::span<const Launch>, double, double) {
      if (task.name() == "api/cpu") events += letter;
    };
  };
  sample_until_decided(pointers_to(states), launcher, random, {},
                       {.looked = record('l'), .rechecked = record('c'), .will_recheck = [&](auto) { events += ' '; }});
  EXPECT_EQ(gate::decide(evidence_of(states[0]), Policy(), today()).verdict, "slower");
  EXPECT_EQ(launcher.starts, states[1].measured.pairs.size()) << "the confirmation needs no launch of its own";
  EXPECT_EQ(events, "lll ccccc") << "no pair both finds and confirms the change";
}

TEST(ServerTurns, LastLongerAfterASlowStart) {
  EXPECT_DOUBLE_EQ(server_measuring_s(0.3), 0.4);
  EXPECT_DOUBLE_EQ(server_measuring_s(4), 2);
  EXPECT_DOUBLE_EQ(server_measuring_s(60), 5);
}

TEST(ServerWarmUp, LastsWhileTheTimesFall) {
  EXPECT_FALSE(is_warmed_up(std::vector{1.0, 1.0}));
  EXPECT_FALSE(is_warmed_up(std::vector{9.0, 5.0, 3.0, 2.8, 2.6, 2.5}));
  EXPECT_TRUE(is_warmed_up(std::vector{9.0, 5.0, 2.0, 2.1, 2.0, 2.0}));
}

}  // namespace
}  // namespace harness
