#include "workloads/runtime/state/step_log.h"

#include <gmock/gmock.h>

#include <fstream>

#include "workloads/runtime/state/store.h"
#include "workloads/runtime/testing.h"

namespace workloads::swarm {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using Steps = std::vector<std::string>;

class StepLogTest : public testing::Test {
 protected:
  static bool add(StepLog& log, const std::string& record, std::uint64_t first, const Steps& steps) {
    const NewSteps more{record, first, steps};
    return log.append({&more, 1});
  }
  const TemporaryFolder temporary;
  const std::string folder = temporary.path, path = folder + "/agents.db";
};

TEST_F(StepLogTest, KeepsTheStepsOfEachRecordInOrder) {
  const std::string special_characters("with a \0 and 'quotes'", 21);
  for (std::uint64_t opened = 0; opened < 3; ++opened) {
    StepLog log(path);
    ASSERT_EQ(log.problem(), "");
    EXPECT_TRUE(add(log, "one", opened * 2, {"a" + std::to_string(opened), special_characters}));
    EXPECT_TRUE(add(log, "two", opened, {"b"}));
  }
  StepLog log(path);
  EXPECT_THAT(*log.read("one"),
              ElementsAre("a0", special_characters, "a1", special_characters, "a2", special_characters));
  EXPECT_THAT(*log.read("two"), ElementsAre("b", "b", "b"));
  EXPECT_TRUE(log.forget("one"));
  EXPECT_THAT(*log.read("one"), ElementsAre());
  EXPECT_EQ(log.read("two")->size(), 3u);
}

TEST_F(StepLogTest, RejectsAConflictingAppend) {
  StepLog log(path), other(path);
  EXPECT_TRUE(add(log, "one", 0, {"mine"}));
  const NewSteps both[] = {{"two", 0, {"x"}}, {"one", 0, {"theirs"}}};
  EXPECT_FALSE(other.append(both));
  EXPECT_THAT(other.problem(), HasSubstr("another program goes on with the record 'one'"));
  EXPECT_THAT(*log.read("two"), ElementsAre()) << "all or nothing";
  EXPECT_THAT(*log.read("one"), ElementsAre("mine"));
}

TEST_F(StepLogTest, SharesItsFileWithAStateStore) {
  for (int opened = 0; opened < 2; ++opened) {
    StateStore store(path);
    ASSERT_EQ(store.problem(), "");
    StepLog log(path);
    const std::byte state[] = {std::byte(opened)};
    const StateChange change{7, state};
    EXPECT_TRUE(store.save({&change, 1})) << store.problem();
    EXPECT_TRUE(add(log, "one", std::uint64_t(opened), {"x"})) << log.problem();
  }
}

TEST_F(StepLogTest, ReportsWhyItCannotBeUsed) {
  StepLog absent(folder + "/none/agents.db");
  EXPECT_THAT(absent.problem(), HasSubstr("cannot be opened"));
  EXPECT_FALSE(add(absent, "one", 0, {"x"}));
  EXPECT_FALSE(absent.read("one"));
  EXPECT_FALSE(absent.forget("one"));
  std::ofstream(path) << "this is no database, and long enough to be one: " << std::string(4096, 'x');
  EXPECT_THAT(StepLog(path).problem(), HasSubstr("cannot keep them"));
}

// Programs that number their records and programs that name them can share a file.
TEST_F(StepLogTest, MapsRecordNamesToDistinctNumbers) {
  for (int opened = 0; opened < 2; ++opened) {
    StateStore store(path);
    EXPECT_EQ(store.number_of("17", false), 17u);
    EXPECT_EQ(store.number_of("tea", false).has_value(), opened == 1);
    const std::optional<AgentId> tea = store.number_of("tea", true), coffee = store.number_of("017", true);
    ASSERT_TRUE(tea && coffee);
    EXPECT_NE(*tea, *coffee);
    EXPECT_EQ(store.number_of("tea", true), tea);
    EXPECT_FALSE(store.number_of(std::to_string(*tea), true)) << "it belongs to tea";
    EXPECT_THAT(store.problem(), HasSubstr("belongs to a record with another name"));
  }
}

}  // namespace
}  // namespace workloads::swarm
