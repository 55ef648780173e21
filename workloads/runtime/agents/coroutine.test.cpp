// These tests are compiled without tail calls, as an unoptimised user program would be.
#include "workloads/runtime/agents/coroutine.h"

#include <gmock/gmock.h>

#include "workloads/runtime/agents/system.h"

namespace {

using namespace workloads::agents;
using namespace std::chrono_literals;

Task<int> one() { co_return 1; }

Task<int> depth_of(Context& self, int levels) {
  if (levels > 0) co_return 1 + co_await depth_of(self, levels - 1);
  co_await self.sleep(0s);
  co_return 0;
}

TEST(Tasks, DoNotGrowTheStackInALoop) {
  int sum = 0;
  System system;
  system.spawn([&](Context&) -> Agent {
    for (int i = 0; i < 1'000'000; ++i) sum += co_await one();
  });
  system.run();
  EXPECT_EQ(sum, 1'000'000);
}

TEST(Tasks, DoNotGrowTheStackWhenNested) {
  int depth = 0;
  System system;
  system.spawn([&](Context& self) -> Agent { depth = co_await depth_of(self, 300'000); });
  system.run();
  EXPECT_EQ(depth, 300'000);
}

Agent add_two(int& sum) {
  sum += co_await one();
  sum += co_await one();
}

TEST(Tasks, WorkInACoroutineThatIsResumedManually) {
  int sum = 0;
  System system;
  system.spawn([&](Context&) -> Agent {
    sum += co_await one();
    Agent inner = add_two(sum);
    inner.begin();
    EXPECT_TRUE(inner.has_ended());
    sum += co_await one();
  });
  system.run();
  EXPECT_EQ(sum, 4);
}

TEST(Tasks, ThrowIfTheyAreAwaitedTwice) {
  std::string reason;
  System system({.on_end = [&](const AgentExit& ended) { reason = ended.why; }});
  system.spawn([](Context&) -> Agent {
    Task<int> task = one();
    co_await task;
    co_await task;
  });
  system.run();
  EXPECT_THAT(reason, testing::HasSubstr("already awaited"));
}

TEST(EmptyMessages, FailOnlyTheAgentThatUsesThem) {
  using Use = void (*)(Context&, Message&);
  const Use uses[] = {[](Context&, Message& message) { message.body(); },
                      [](Context&, Message& message) { message.take(); },
                      [](Context&, Message& message) { message.from(); },
                      [](Context& self, Message& message) { self.reply(message, "answer"); }};
  for (const Use use : uses) {
    std::string reason;
    System system({.on_end = [&](const AgentExit& ended) { reason = ended.why; }});
    system.spawn([use](Context& self) -> Agent {
      Message message = co_await self.receive(0s);
      use(self, message);
    });
    system.run();
    EXPECT_EQ(system.failed(), 1u);
    EXPECT_THAT(reason, testing::HasSubstr("none arrived in time"));
  }
}

}  // namespace
