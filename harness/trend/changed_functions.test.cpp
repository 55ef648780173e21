#include "harness/trend/changed_functions.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/git/testing.h"

namespace trend {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

struct ChangedFunctionsOfCommit : testing::Test {
  harness::Project project;

  std::string commit(const std::string& text) {
    project.write("tree/words.cpp", text);
    project.git("add --all");
    project.git("-c user.name=t -c user.email=t@example.org commit --quiet -m next");
    return project.git("rev-parse HEAD");
  }
};

TEST_F(ChangedFunctionsOfCommit, PrefersFunctionsThatTheBenchmarkCalls) {
  const std::string callers = "int count() { return spelling(1); }\nvoid BM_Count(S& s) { count(); }\n";
  const std::string before = commit("int spelling(int c) { return c; }\nint other() { return 1; }\n" + callers),
                    after = commit("int spelling(int c) { return c | 32; }\nint other() { return 2; }\n" + callers);
  EXPECT_THAT(edited_functions(project.root(), before, after, "BM_Count/100"), ElementsAre("spelling"));
  EXPECT_THAT(edited_functions(project.root(), before, after, "a test"), ElementsAre("spelling", "other"))
      << "nobody knows which of the few";
  EXPECT_THAT(edited_functions(project.root(), after, after, "BM_Count"), IsEmpty());
  EXPECT_THAT(edited_functions("", before, after, "BM_Count"), IsEmpty()) << "no repository";
  EXPECT_THAT(edited_functions(project.root(), before, std::string(40, 'a'), "BM_Count"), IsEmpty());
}

TEST(EditedText, NamesAtMostTwoFunctions) {
  EXPECT_EQ(edited_text({}), "");
  EXPECT_EQ(edited_text({"a"}), "changed function: a");
  EXPECT_EQ(edited_text({"a", "b"}), "changed functions: a and b");
  EXPECT_EQ(edited_text({"a", "b", "c"}), "changed functions: a, b and 1 more");
}

}  // namespace
}  // namespace trend
