// Tests Context::send_when_room().
#include <gmock/gmock.h>

#include "workloads/runtime/agents/system.h"

namespace {

using namespace workloads::agents;
using namespace std::chrono_literals;

struct Numbered {
  std::size_t sender = 0;
  int number = 0;
};

TEST(SendWhenRoom, DeliversEverythingInOrderWithinTheLimit) {
  constexpr int messages_per_sender = 500;
  for (const int workers : {1, 3}) {
    System system({.workers = workers, .agents = 8, .letters = 2});
    std::vector<int> sent(3), read(3);
    const Address reader = system.spawn([&](Context& self) -> Agent {
      while (const Message message = co_await self.receive()) {
        const Numbered item = message.as<Numbered>().value_or(Numbered{0, -1});
        EXPECT_EQ(item.number, read[item.sender]++);
        if (item.number % 100 == 0) co_await self.sleep(1ms);
        if (workers > 1) continue;
        EXPECT_LE(sent[0] + sent[1] + sent[2], read[0] + read[1] + read[2] + 2);
      }
    });
    for (std::size_t sender = 0; sender < 3; ++sender) {
      system.spawn([&sent, reader, sender](Context& self) -> Agent {
        for (int& i = sent[sender]; i < messages_per_sender; ++i)
          co_await self.send_when_room(reader, Numbered{sender, i});
      });
    }
    system.run();
    EXPECT_THAT(read, testing::Each(messages_per_sender));
  }
}

TEST(SendWhenRoom, WithdrawsTheMessageAfterATimeout) {
  System system({.agents = 8, .letters = 1});
  std::vector<std::string> read;
  const Address reader = system.spawn([&](Context& self) -> Agent {
    try {
      co_await self.sleep(1h);
    } catch (const Cancelled&) {
      self.stay();
    }
    while (Message message = co_await self.receive()) read.push_back(message.take());
  });
  int timeouts = 0;
  system.spawn([&](Context& self) -> Agent {
    co_await self.send_when_room(reader, "fits");
    for (int i = 0; i < 70; ++i) {
      try {
        co_await self.send_when_room(reader, "withdrawn", 0s);
      } catch (const MailboxFull&) {
        ++timeouts;
      }
    }
    self.dismiss(reader);
    co_await self.send_when_room(reader, "waits");
  });
  system.run();
  EXPECT_EQ(timeouts, 70);
  EXPECT_THAT(read, testing::ElementsAre("fits", "waits"));
}

TEST(SendWhenRoom, ReturnsIfTheRecipientEnds) {
  System system({.agents = 8, .letters = 1});
  const Address reader = system.spawn([](Context& self) -> Agent { co_await self.sleep(5ms); });
  int sent = 0;
  system.spawn([&](Context& self) -> Agent {
    for (; sent < 5; ++sent) co_await self.send_when_room(reader, "");
  });
  system.run();
  EXPECT_EQ(sent, 5);
}

}  // namespace
