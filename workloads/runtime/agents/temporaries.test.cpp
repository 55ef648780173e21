// Tests temporaries inside co_await expressions, especially braced ones, on every compiler. They catch more under
// sanitizers.
#include <gmock/gmock.h>

#include <map>
#include <unordered_map>

#include "workloads/runtime/agents/first_of.h"
#include "workloads/runtime/agents/system.h"
#include "workloads/runtime/testing.h"

namespace {

using namespace workloads::agents;
using namespace std::chrono_literals;

// The tests use both long and short strings, because a short one is stored inside the object.
const std::string long_text = "a text that is too long for the string itself";

struct Place {
  std::string street, town = "Ghent";
  bool operator==(const Place&) const = default;
};
struct Order {
  std::string item;
  int count = 1;
  Place to = {};
  std::vector<std::string> notes = {};
  std::optional<std::string> voucher = {};
  std::map<std::string, int> prices = {};
  std::unordered_map<std::string, int> stock = {};
  std::pair<std::string, int> last = {};
  bool operator==(const Order&) const = default;
};

Order make_order(int count) {
  return {long_text, count, {"short", long_text}, {long_text, "x"}, long_text, {{"tea", 2}}};
}
std::vector<std::string> notes() { return {"first", long_text}; }
std::map<std::string, int> prices() { return {{"tea", 2}, {long_text, 3}}; }
std::unordered_map<std::string, int> stock() { return {{"tea", 2}, {long_text, 3}}; }

// Replies with the message that it receives.
Agent echo(Context& self) {
  while (Message message = co_await self.receive()) {
    const std::optional<Order> order = message.as<Order>();
    if (!order) {
      co_await self.reply(message, message.body());
    } else if (order->count % 2 == 0) {
      co_await self.reply(message, *order);
    } else {
      co_await self.reply(message, Order{order->item, order->count, Place{order->to.street, order->to.town},
                                         order->notes, order->voucher, order->prices, order->stock, order->last});
    }
  }
}

Task<Order> look_up(Context& self, Address shop, int count) {
  const Message answer = co_await self.ask(shop, Order{long_text, count, Place{"short"}}, 10s);
  co_return answer.as<Order>().value_or(Order{});
}

TEST(Temporaries, WorkInAsk) {
  System system;
  std::vector<Order> received;
  system.spawn([&](Context& self) -> Agent {
    const Address shop = self.spawn(echo);
    for (int count = 0; count < 4; ++count) {
      Message answer = co_await self.ask(shop, Order{"tea", count}, 10s);
      received.push_back(*answer.as<Order>());
      answer = co_await self.ask(shop, Order{.item = long_text, .count = count, .to = {long_text, "short"}}, 10s);
      received.push_back(*answer.as<Order>());
      answer = co_await self.ask(
          shop,
          pack(Order{"tea" + std::to_string(count), count, {}, notes(), long_text, prices(), stock(), {long_text, 1}}),
          10s);
      received.push_back(*answer.as<Order>());
      answer = co_await self.ask(shop, make_order(count), 10s);
      received.push_back(*answer.as<Order>());
      auto first = co_await first_of(self.ask(shop, Order{long_text, count}, 10s), self.sleep(1min));
      received.push_back(*std::get<0>(first).as<Order>());
      received.push_back(co_await look_up(self, shop, count));
      answer = co_await (count % 2 == 0 ? self.ask(shop, long_text, 10s) : self.ask(shop, "tea?", 10s));
      EXPECT_EQ(answer.body(), count % 2 == 0 ? long_text : "tea?");
      answer = co_await self.ask(shop, count % 2 == 0 ? long_text + "!" : "tea?", 10s);
      EXPECT_EQ(answer.body(), count % 2 == 0 ? long_text + "!" : "tea?");
      const Order either = co_await (count % 2 == 0 ? look_up(self, shop, 8) : look_up(self, shop, 9));
      EXPECT_EQ(either, (Order{long_text, 8 + count % 2, {"short"}}));
    }
  });
  system.run();
  ASSERT_EQ(received.size(), 24u);
  for (int count = 0; count < 4; ++count) {
    const Order* const orders = &received[std::size_t(count) * 6];
    EXPECT_EQ(orders[0], (Order{"tea", count}));
    EXPECT_EQ(orders[1], (Order{long_text, count, {long_text, "short"}}));
    EXPECT_EQ(orders[2],
              (Order{"tea" + std::to_string(count), count, {}, notes(), long_text, prices(), stock(), {long_text, 1}}));
    EXPECT_EQ(orders[3], make_order(count));
    EXPECT_EQ(orders[4], (Order{long_text, count}));
    EXPECT_EQ(orders[5], (Order{long_text, count, {"short"}}));
  }
}

TEST(Temporaries, WorkInSaveAndSpawn) {
  const workloads::TemporaryFolder folder;
  std::vector<std::string> names;
  {
    System system({.workers = 1, .records = folder.path + "/agents.db", .on_end = [&](const AgentExit& ended) {
                     names.push_back(ended.name);
                   }});
    const SpawnOptions options{.record = 1, .name = "keeper"};
    system.spawn(options, [](Context& self) -> Agent {
      for (int i = 0; i < 3; ++i) {
        co_await self.save(pack(Order{long_text, i}));
        EXPECT_EQ(unpack<Order>(*self.saved()), (Order{long_text, i}));
        co_await self.save(pack(Order{"tea", i, {long_text}}));
        EXPECT_EQ(unpack<Order>(*self.saved()), (Order{"tea", i, {long_text}}));
        co_await self.save(pack(make_order(i)));
        EXPECT_EQ(unpack<Order>(*self.saved()), make_order(i));
        co_await self.save(i % 2 == 0 ? "an even number, and a text that is long" : long_text);
        const Message answer = co_await self.ask(self.spawn({.name = long_text}, echo), "tea?", 10s);
        EXPECT_EQ(answer.body(), "tea?");
        const bool has_ended =
            co_await self.ended(self.spawn(SpawnOptions{.name = "short"}, [](Context&) -> Agent { co_return; }));
        EXPECT_TRUE(has_ended);
      }
    });
    system.run();
  }
  EXPECT_THAT(names,
              testing::UnorderedElementsAre("keeper", "short", "short", "short", long_text, long_text, long_text));
}

}  // namespace
