// Tests the pauses between restarts, and how the end of an agent is reported.
#include "workloads/runtime/agents/restart_policy.h"

#include <gmock/gmock.h>

#include "workloads/runtime/agents/system.h"

namespace {

using namespace workloads::agents;
using namespace std::chrono_literals;
using testing::ElementsAre, testing::HasSubstr;

// An agent with a simulated clock.
struct FailingAgent {
  // Returns the pause in milliseconds, or -1 if the agent isn't restarted.
  long fail_after(Duration lifetime, std::uint64_t messages = 0) {
    now += lifetime;
    const std::optional<Duration> pause = policy.on_failure(options, std::uint64_t(now.count()), read += messages);
    now += pause.value_or(0s);
    return pause ? *pause / 1ms : -1;
  }
  SpawnOptions options;
  RestartPolicy policy = {};
  Duration now = 1h;
  std::uint64_t read = 0;
};

TEST(RestartPauses, DoubleUpToTheMaximum) {
  FailingAgent agent{{.restarts = 6, .restart_pause = 10s, .restart_pause_max = 50s}};
  std::vector<long> pauses(7);
  for (long& pause : pauses) pause = agent.fail_after(1ms, 1);
  EXPECT_THAT(pauses, ElementsAre(0, 10'000, 20'000, 40'000, 50'000, 50'000, -1));
}

TEST(RestartPauses, StartOverAfterARecovery) {
  FailingAgent agent{{.restarts = 100}};
  const std::vector<long> pauses{agent.fail_after(0s), agent.fail_after(0s), agent.fail_after(0s, 2),
                                 agent.fail_after(0s), agent.fail_after(0s), agent.fail_after(6s)};
  EXPECT_THAT(pauses, ElementsAre(0, 10, 0, 10, 20, 0));
}

TEST(RestartPauses, CanBeDisabledWithoutLiftingTheRestartLimit) {
  FailingAgent agent{{.restarts = 2, .restart_pause = 0s}};
  const std::vector<long> pauses{agent.fail_after(0s), agent.fail_after(0s), agent.fail_after(61s),
                                 agent.fail_after(0s), agent.fail_after(0s)};
  EXPECT_THAT(pauses, ElementsAre(0, 0, 0, 0, -1));
}

TEST(RestartPauses, OutlastAnOutageAndKeepTheMessages) {
  System system({.agents = 8});
  const auto outage_end = std::chrono::steady_clock::now() + 200ms;
  const Address client = system.spawn({.restarts = 10}, [outage_end](Context& self) -> Agent {
    if (std::chrono::steady_clock::now() < outage_end) throw std::runtime_error("no database");
    Message question = co_await self.receive();
    self.reply(question, "connected");
  });
  EXPECT_EQ(system.ask(client, "?", 1h), "connected");
  EXPECT_EQ(system.failed(), 0u);
}

TEST(ChildExits, ReportTheReasonToTheParent) {
  System system({.agents = 8, .on_end = [](const AgentExit&) {}});
  std::vector<std::string> reports;
  system.spawn([&](Context& self) -> Agent {
    const auto record_exit = [&](Address child) -> Task<> {
      const Message message = co_await self.receive();
      const ChildExit exit = message.as<ChildExit>().value_or(ChildExit{});
      EXPECT_EQ(exit.agent, child);
      reports.push_back(exit.name + (exit.how == ExitReason::failed ? " failed" : " finished") +
                        (exit.was_dismissed ? " dismissed" : "") + (exit.restarts ? " restarts" : "") + exit.why);
    };
    const auto return_at_once = [](Context&) -> Agent { co_return; };
    const auto broken = [](Context& child) -> Agent {
      throw std::runtime_error(": " + std::to_string(child.restarts()));
    };
    Address child = self.spawn({.name = "a", .reports_exit = true}, return_at_once);
    co_await record_exit(child);
    child = self.spawn({.name = "b", .reports_exit = true}, broken);
    co_await record_exit(child);
    child = self.spawn({.restarts = 5, .name = "c", .restart_pause = 1h, .reports_exit = true}, broken);
    co_await record_exit(child);
    co_await record_exit(child);
    self.dismiss(child);  // This ends the pause.
    co_await record_exit(child);
  });
  system.run();
  EXPECT_THAT(reports, ElementsAre("a finished", "b failed: 0", "c failed restarts: 0", "c failed restarts: 1",
                                   "c finished dismissed"));
}

TEST(OnEnd, ExceptionsArePrintedAndOtherAgentsContinue) {
  testing::internal::CaptureStderr();
  System system({.agents = 8, .on_end = [](const AgentExit&) { throw std::runtime_error("the log is full"); }});
  system.spawn({.name = "brief"}, [](Context&) -> Agent { co_return; });
  system.spawn({.name = "broken"}, [](Context&) -> Agent { throw std::runtime_error("no disk"); });
  system.run();
  const std::string output = testing::internal::GetCapturedStderr();
  EXPECT_THAT(output, HasSubstr("SystemOptions::on_end has failed for agent brief: the log is full\n"));
  EXPECT_THAT(output, HasSubstr("agent broken has failed: no disk\n"));
  EXPECT_EQ(system.agents(), 0u);
}

}  // namespace
