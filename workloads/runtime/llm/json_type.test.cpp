#include "workloads/runtime/llm/json_type.h"

#include <gmock/gmock.h>

#include <map>

namespace {

using namespace workloads::agents;
using testing::HasSubstr;

enum class Size { small, large };
enum Plain { one_of_them };
struct Address {
  std::string street;
  int number = 0;
};
struct Order {
  std::string item;
  int count = 1;
  std::optional<Size> size;
  std::vector<Address> to;
};
struct All {
  bool yes = false;
  std::uint8_t small = 0;
  double ratio = 0.5;
  std::map<std::string, int> by_name;
  std::array<int, 2> two{};
  std::pair<std::string, int> both;
  Plain plain = one_of_them;
};
struct Tree {
  std::string name;
  std::vector<Tree> children;
};
struct Nothing {};

TEST(JsonTypes, HaveTheSchemaOfTheirStruct) {
  EXPECT_EQ(json_schema<Order>(),
            R"({"type":"object","properties":{"item":{"type":"string"},"count":{"type":"integer","default":1},)"
            R"("size":{"type":"string","enum":["small","large"]},"to":{"type":"array","items":{"type":"object",)"
            R"("properties":{"street":{"type":"string"},"number":{"type":"integer"}},"required":["street","number"],)"
            R"("additionalProperties":false}}},"required":["item","to"],"additionalProperties":false})");
  EXPECT_EQ(json_schema<Nothing>(), R"({"type":"object","properties":{},"required":[],"additionalProperties":false})");
  EXPECT_NO_THROW(JsonValue::parse(json_schema<Tree>()));
  const JsonValue all = *JsonValue::parse(json_schema<All>()).member("properties");
  EXPECT_EQ(all.names().size(), 7u);
  EXPECT_EQ(all.member("plain")->text(), R"({"type":"integer"})");
}

TEST(JsonTypes, AreWrittenAndReadBack) {
  const Order order{"\"tea\"\n", 2, Size::large, {{"Main Street", 5}}};
  EXPECT_EQ(to_json(order),
            R"({"item":"\"tea\"\n","count":2,"size":"large","to":[{"street":"Main Street","number":5}]})");
  const All all{true, 200, 0.1, {{"a", 1}, {"b", -2}}, {3, 4}, {"x", 5}, one_of_them};
  const All read = from_json<All>(to_json(all));
  EXPECT_EQ(to_json(read), to_json(all));
  EXPECT_EQ(read.small, 200);
  EXPECT_EQ(read.by_name.at("b"), -2);
  const Tree tree = from_json<Tree>(R"({"name":"a","children":[{"name":"b","children":[]}]})");
  EXPECT_EQ(tree.children.at(0).name, "b");
}

TEST(JsonTypes, AllowOmittingMembersWithDefaults) {
  const Order order = from_json<Order>(R"({"item":"tea","to":[]})");
  EXPECT_EQ(order.count, 1);
  EXPECT_FALSE(order.size);
  EXPECT_EQ(from_json<Order>(R"({"item":"tea","to":[],"size":null,"count":3.0})").count, 3);
  EXPECT_NO_THROW(from_json<Nothing>("{}"));
  EXPECT_NO_THROW(from_json<Nothing>("")) << "some servers send no arguments so";
}

TEST(JsonTypes, NameTheInvalidMember) {
  const std::pair<const char*, const char*> cases[] = {
      {R"({"to":[]})", "item: is missing"},
      {R"({"item":5,"to":[]})", "item: want a text, and not 5"},
      {R"({"item":"tea","to":[],"count":"two"})", "count: want a whole number, and not \"two\""},
      {R"({"item":"tea","to":[],"count":1.5})", "count: want a whole number, and not 1.5"},
      {R"({"item":"tea","to":[],"count":99999999999})", "count: want a whole number, and not 99999999999"},
      {R"({"item":"tea","to":[],"size":"huge"})", R"(size: want one of ["small","large"], and not "huge")"},
      {R"({"item":"tea","to":[{"street":"x","number":1},{"street":"x"}]})", "to[1].number: is missing"},
      {R"({"item":"tea","to":[],"colour":"red"})", "colour: isn't there; want item, count, size, to"},
      {R"(["tea"])", "want an object, and not [\"tea\"]"},
      {R"({"item":"te)", "not JSON: byte"},
  };
  for (const auto& [text, expected_error] : cases) {
    try {
      from_json<Order>(text);
      ADD_FAILURE() << text;
    } catch (const std::invalid_argument& e) {
      EXPECT_THAT(e.what(), HasSubstr(expected_error)) << text;
    }
  }
  EXPECT_THROW(from_json<All>(R"({"small":-1})"), std::invalid_argument);
}

}  // namespace
