#include "harness/init/project_tests.h"

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <map>

#include "harness/support/temporary.h"

namespace setup {
namespace {

namespace fs = std::filesystem;

class ProjectsWithTests : public testing::Test {
 protected:
  using Commands = std::vector<std::string>;

  ProjectsWithTests() { fs::current_path(folder_.path); }
  ~ProjectsWithTests() override { fs::current_path(original_folder_); }

  static OwnTests tests_found_in(const std::map<std::string, std::string>& files) {
    for (const auto& [name, text] : files) std::ofstream(name) << text;
    OwnTests found = find_project_tests({}, [](const std::string&) {});
    for (const auto& [name, text] : files) fs::remove(name);
    return found;
  }

 private:
  const fs::path original_folder_ = fs::current_path();
  const harness::TemporaryFolder folder_;
};

TEST_F(ProjectsWithTests, GetTheUsualTestCommand) {
  EXPECT_EQ(tests_found_in({{"Makefile", "check: words\n\t./words\n"}}).commands, Commands{"make check"});
  EXPECT_EQ(tests_found_in({{"Makefile", "test:\n\tpytest\n"}, {"test_a.py", "def test_a(): pass\n"}}).commands,
            Commands{"make test"});
  EXPECT_EQ(
      tests_found_in({{"go.mod", "module a\n"}, {"a_test.go", "package a\nfunc TestA(t *testing.T) {}\n"}}).commands,
      Commands{"go test ./..."});
  EXPECT_EQ(tests_found_in({{"Cargo.toml", ""}, {"lib.rs", "#[tokio::test]\nasync fn a() {}\n"}}).commands,
            Commands{"cargo test"});
  EXPECT_EQ(tests_found_in({{"package.json", R"({"scripts": {"test": "node --test"}})"}}).commands,
            Commands{"npm test"});
  EXPECT_EQ(tests_found_in({{"test_a.py", "def test_a(): pass\n"}}).commands, Commands{"python3 -m pytest"});
}

TEST_F(ProjectsWithTests, GetNoCommandWithoutTests) {
  EXPECT_TRUE(tests_found_in({}).commands.empty());
  EXPECT_TRUE(
      tests_found_in({{"Makefile", "words: words.c\n"}, {"a_test.go", "func BenchmarkA() {}\n"}}).commands.empty());
  const std::string npm_init_package = R"({"scripts": {"test": "echo \"Error: no test specified\" && exit 1"}})";
  EXPECT_TRUE(tests_found_in({{"package.json", npm_init_package}}).commands.empty());
  EXPECT_TRUE(tests_found_in({{"package.json", "{\"scripts\": 1}"}}).commands.empty());
}

TEST_F(ProjectsWithTests, LeaveTheChoiceToTheUserIfThereAreSeveralKinds) {
  const OwnTests found = tests_found_in({{"package.json", R"({"scripts": {"test": "node --test"}})"},
                                         {"pyproject.toml", ""},
                                         {"test_a.py", "def test_a(): pass\n"}});
  EXPECT_EQ(found.commands, (Commands{"npm test", "python3 -m pytest"}));
  EXPECT_FALSE(found.can_run());
}

}  // namespace
}  // namespace setup
