#include "workloads/runtime/agents/typed.h"

#include <gmock/gmock.h>

#include <map>
#include <random>

#include "workloads/runtime/agents/system.h"

namespace {

using namespace workloads::agents;
using namespace std::chrono_literals;

enum class Size : std::uint8_t { small, large };
struct Item {
  std::string name;
  double price = 0;
  bool operator==(const Item&) const = default;
};
struct Order {
  int number = 0;
  Size size = Size::small;
  std::vector<Item> items;
  std::optional<std::string> note;
  std::map<std::string, std::vector<int>> places;
  std::array<bool, 3> days{};
  std::pair<int, std::string> last;
  bool operator==(const Order&) const = default;
};
struct Tree {
  int value = 0;
  std::vector<Tree> branches;
  bool operator==(const Tree&) const = default;
};
struct Stop {};
struct Start {};
struct Leg {
  static constexpr std::string_view packed_name = "Leg";
  int from = 0, to = 0;
};
struct ReversedLeg {
  static constexpr std::string_view packed_name = "Leg";
  int to = 0, from = 0;
};
template <class Part>
struct Route {
  static constexpr std::string_view packed_name = "Route";
  std::vector<Part> legs;
};

Order random_order(std::mt19937& random) {
  const auto word = [&] { return std::string(random() % 200, char(random() % 256)); };
  Order order{int(random()), Size(random() % 2), {}, {}, {}, {random() % 2 == 0}, {int(random()), word()}};
  for (unsigned i = random() % 4; i > 0; --i) order.items.push_back({word(), double(random()) / 7});
  if (random() % 2 == 0) order.note = word();
  for (unsigned i = random() % 4; i > 0; --i) order.places[word()].assign(random() % 5, int(i));
  return order;
}

TEST(TypedMessages, SurviveARoundTrip) {
  std::mt19937 random(3);
  for (int i = 0; i < 200; ++i) {
    const Order order = random_order(random);
    EXPECT_EQ(unpack<Order>(pack(order)), order);
  }
  const Tree tree{1, {{2, {}}, {3, {{4, {}}}}}};
  EXPECT_EQ(unpack<Tree>(pack(tree)), tree);
}

TEST(TypedMessages, RejectOtherTypesAndCorruptData) {
  EXPECT_TRUE(unpack<Stop>(pack(Stop{})));
  EXPECT_FALSE(unpack<Start>(pack(Stop{})));
  EXPECT_FALSE(unpack<Order>("text"));
  EXPECT_FALSE(unpack<Order>(""));
  std::mt19937 random(5);
  const std::string packed = pack(random_order(random));
  for (std::size_t size = 0; size < packed.size(); ++size) EXPECT_FALSE(unpack<Order>(packed.substr(0, size))) << size;
  EXPECT_FALSE(unpack<Order>(packed + "x"));
  for (int i = 0; i < 1000; ++i) {  // Any outcome is fine, except a crash or unbounded allocation.
    std::string damaged = packed;
    for (int change = 0; change < 3; ++change) damaged[8 + random() % (damaged.size() - 8)] = char(random());
    (void)unpack<Order>(damaged);
  }
}

TEST(SavedState, NoticesRenamedMembersOfInnerStructs) {
  struct Point {
    int x = 0, y = 0;
  };
  EXPECT_EQ(unpack<Point>(pack_state(Point{1, 2})).value().y, 2);
  const std::string bytes = pack_state(Route<Leg>{{{1, 2}}});
  EXPECT_EQ(unpack_state<Route<Leg>>(bytes, "record", "r").value().legs.at(0).to, 2);
  EXPECT_THROW(unpack_state<Route<ReversedLeg>>(bytes, "record", "r"), StateMismatch);
  EXPECT_THROW(unpack_state<Route<Leg>>("text", "record", "r"), StateMismatch);
  EXPECT_FALSE(unpack_state<Route<Leg>>("", "record", "r"));
  std::mt19937 random(7);
  const Order order = random_order(random);
  EXPECT_EQ(unpack<Order>(pack_state(order)), order);
}

TEST(TypedMessages, CanBeMixedWithText) {
  System system;
  const Address shop = system.spawn([](Context& self) -> Agent {
    while (Message message = co_await self.receive()) {
      if (const std::optional<Item> item = message.as<Item>()) {
        self.reply(message, Item{item->name, item->price * 2});
      } else {
        self.reply(message, "text: " + message.body());
      }
    }
  });
  std::optional<Item> answer;
  std::string text;
  system.spawn([&](Context& self) -> Agent {
    const Item tea{"tea", 1.5};
    const Message doubled = co_await self.ask(shop, tea, 10s);
    answer = doubled.as<Item>();
    const Message plain = co_await self.ask(shop, "hello", 10s);
    text = plain.body();
    EXPECT_FALSE(plain.as<Item>());
  });
  system.run();
  EXPECT_EQ(answer, (Item{"tea", 3}));
  EXPECT_EQ(text, "text: hello");
}

}  // namespace
