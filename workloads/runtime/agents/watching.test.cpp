// Tests Context::ended() and Context::link().
#include <gmock/gmock.h>

#include "workloads/runtime/agents/core.h"

namespace {

using namespace workloads::agents;
using namespace std::chrono_literals;

Agent listen(Context& self) {
  while (Message message = co_await self.receive()) {
    if (message.body() == "fail") throw std::runtime_error("as asked");
  }
}

TEST(Watching, ReportsEachEndButNotARestart) {
  System system;
  std::vector<std::string> events;
  const Address finished = system.spawn([](Context&) -> Agent { co_return; });
  const Address restartable = system.spawn({.restarts = 1}, listen), idle = system.spawn(listen);
  system.spawn([&](Context& self) -> Agent {
    const bool has_finished = co_await self.ended(finished);
    if (has_finished) events.push_back("finished");
    self.send(restartable, "fail");
    const bool still_there = !co_await self.ended(restartable, 20ms);
    if (still_there) events.push_back("restarted");
    self.send(restartable, "fail");
    const bool has_failed = co_await self.ended(restartable);
    if (has_failed) events.push_back("failed");
    const bool is_still_idle = !co_await self.ended(idle, 1ms);
    if (is_still_idle) events.push_back("idle");
  });
  system.run();
  EXPECT_THAT(events, testing::ElementsAre("finished", "restarted", "failed", "idle"));
}

TEST(Watching, DoesNotKeepTheSystemRunning) {
  System system;
  const Address idle = system.spawn(listen);
  bool has_ended = false;
  system.spawn([&](Context& self) -> Agent {
    co_await self.ended(idle);
    has_ended = true;
  });
  system.run();
  EXPECT_FALSE(has_ended);
  system.dismiss(idle);
  system.run();
  EXPECT_TRUE(has_ended);
}

// A fake connection to other processes, which has evicted all addresses but one.
struct FakeCarrier : Carrier {
  void stop() override {}
  void carry(std::unique_ptr<TicketMessage>) override { ++carried; }
  bool knows(Address agent) const override { return agent == known; }
  std::atomic<int> carried{0};
  Address known = nobody;
};

TEST(Watching, PrunesUnreachableWatchers) {
  System system;
  const auto carrier = std::make_shared<FakeCarrier>();
  ASSERT_TRUE(system.core().carry_by(carrier));
  carrier->known = Address(system.core().places());
  const Address watched = system.spawn(listen);
  for (Address i = 0; i < 1000; ++i)
    system.core().send(std::make_unique<Question>(Kind::watch, carrier->known + i, watched, 1, ""));
  system.run();
  system.dismiss(watched);
  system.run();
  EXPECT_GE(carrier->carried, 1);
  EXPECT_LE(carrier->carried, 128);
}

TEST(Linked, AgentsEndTogether) {
  for (const bool first_ends : {false, true}) {
    System system;
    const Address one = system.spawn({.outlives_parent = true}, listen);
    const Address other = system.spawn([one](Context& self) -> Agent {
      self.link(one);
      while (Message message = co_await self.receive()) {
      }
    });
    system.run();
    EXPECT_EQ(system.agents(), 2u);
    system.dismiss(first_ends ? one : other);
    system.run();
    EXPECT_EQ(system.agents(), 0u) << first_ends;
  }
}

TEST(Linked, LinkingToAnEndedAgentDismissesTheCaller) {
  System system;
  const Address ended = system.spawn([](Context&) -> Agent { co_return; });
  system.run();
  system.spawn([ended](Context& self) -> Agent {
    self.link(ended);
    while (Message message = co_await self.receive()) {
    }
  });
  system.run();
  EXPECT_EQ(system.agents(), 0u);
}

}  // namespace
