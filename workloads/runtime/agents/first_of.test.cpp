#include "workloads/runtime/agents/first_of.h"

#include <gmock/gmock.h>

#include "workloads/runtime/agents/system.h"

namespace {

using namespace workloads::agents;
using namespace std::chrono_literals;

Agent never_answer(Context& self) {
  std::vector<Message> unanswered;
  while (Message message = co_await self.receive()) unanswered.push_back(std::move(message));
}

Agent answer_after(Context& self, Duration pause) {
  while (Message message = co_await self.receive()) {
    co_await self.sleep(pause);
    self.reply(message, "answer");
  }
}

TEST(FirstOf, ReturnsTheIndexOfTheFirstEvent) {
  System system;
  const Address slow = system.spawn(never_answer), quick = system.spawn(answer_after, 0ms);
  std::vector<std::size_t> indexes;
  std::vector<std::string> texts;
  system.spawn([&](Context& self) -> Agent {
    auto answered = co_await first_of(self.ask(slow, "a", 10s), self.ask(quick, "b", 10s), self.receive());
    indexes.push_back(answered.index());
    texts.push_back(std::get<1>(answered).body());
    auto slept = co_await first_of(self.ask(slow, "c", 10s), self.sleep(1ms), self.receive());
    indexes.push_back(slept.index());
    auto late = co_await first_of(self.ask(slow, "d", 1ms), self.sleep(10s));
    indexes.push_back(late.index());
    EXPECT_EQ(std::get<0>(late).missing(), Missing::late);
    self.send(self.address(), "own");
    auto message = co_await first_of(self.sleep(10s), self.receive(), self.ask(slow, "e", 10s));
    indexes.push_back(message.index());
    texts.push_back(std::get<1>(message).body());
  });
  system.run();
  EXPECT_THAT(indexes, testing::ElementsAre(1, 1, 0, 1));
  EXPECT_THAT(texts, testing::ElementsAre("answer", "own"));
}

TEST(FirstOf, KeepsEarlierMessages) {
  System system;
  std::vector<std::size_t> indexes;
  system.spawn([&](Context& self) -> Agent {
    for (int i = 0; i < 3; ++i) self.send(self.address(), std::to_string(i));
    co_await self.sleep(1ms);  // Lets the messages arrive.
    for (int i = 0; i < 4; ++i) {
      auto first = co_await first_of(self.receive(), self.sleep(1ms));
      indexes.push_back(first.index());
      if (first.index() == 0) {
        EXPECT_EQ(std::get<0>(first).body(), std::to_string(i));
      }
    }
  });
  system.run();
  EXPECT_THAT(indexes, testing::ElementsAre(0, 0, 0, 1));
}

TEST(FirstOf, ReturnsWhenTheAgentIsDismissed) {
  System system;
  Missing reason = Missing::nothing;
  const Address agent = system.spawn([&](Context& self) -> Agent {
    auto first = co_await first_of(self.sleep(1h), self.receive());
    reason = std::get<1>(first).missing();
  });
  system.dismiss(agent);
  system.run();
  EXPECT_EQ(reason, Missing::dismissed);
}

}  // namespace
