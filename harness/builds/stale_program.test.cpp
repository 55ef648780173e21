#include "harness/builds/stale_program.h"

#include <gtest/gtest.h>

#include <chrono>

#include "harness/git/testing.h"

namespace harness {
namespace {

// The program is built from main.cpp and parse.h, but not from other.cpp.
class StaleProgram : public testing::Test {
 protected:
  StaleProgram() {
    project.write("tree/main.cpp", "#include \"parse.h\"\nint main() { return x; }\n");
    project.write("tree/parse.h", "static int x;\n");
    project.write("tree/other.cpp", "int main() {}\n");
    commit("sources");
  }

  void commit(const std::string& message) const {
    project.git("add --all");
    project.git("-c user.name=t -c user.email=t@example.org commit --quiet -m " + message);
  }
  void build(const std::string& line) const {
    const ShellResult result = shell(line, project.root());
    ASSERT_EQ(result.exit, 0) << result.output << result.errors;
  }
  // Sets the file's modification time to the future, so that no test has to wait for the clock.
  void touch_in_future(const std::string& path) const {
    fs::last_write_time(fs::path(project.root()) / path, fs::file_time_type::clock::now() + std::chrono::hours(1));
  }
  std::string changed_source() const { return changed_since_built(project.root() + "/bench"); }
  // This must hold for every build system.
  void expect_only_its_sources_to_count() const {
    EXPECT_EQ(changed_source(), "");
    touch_in_future("other.cpp");
    EXPECT_EQ(changed_source(), "") << "the program isn't built from it";
    touch_in_future("parse.h");
    EXPECT_EQ(changed_source(), "parse.h");
  }

  const Project project{"bench\n*.o\n*.d\nother\n.ninja_*\nbuild.ninja\n"};
};

TEST_F(StaleProgram, IsDetectedWithNinja) {
  if (shell("command -v ninja").exit != 0) GTEST_SKIP() << "ninja is not installed";
  project.write("tree/build.ninja",
                "rule compile\n  command = c++ -MD -MF $out.d -o $out -c $in\n  depfile = $out.d\n  deps = gcc\n"
                "rule link\n  command = c++ $in -o $out\n"
                "build main.o: compile main.cpp\nbuild bench: link main.o\n"
                "build other.o: compile other.cpp\nbuild other: link other.o\n");
  build("ninja");
  expect_only_its_sources_to_count();
}

TEST_F(StaleProgram, IsDetectedWithDependencyFiles) {
  build("for each in main other; do c++ -MMD -o $each.o -c $each.cpp && c++ $each.o -o $each; done; mv main bench");
  expect_only_its_sources_to_count();
}

TEST_F(StaleProgram, IsDetectedForGo) {
  if (shell("command -v go").exit != 0) GTEST_SKIP() << "go is not installed";
  project.write("tree/main.go", "package main\n\nfunc main() { println(1) }\n");
  project.write("tree/other/other.go", "package other\n\nfunc Other() { println(2) }\n");
  build("rm *.cpp && GO111MODULE=off go build -o bench main.go");
  EXPECT_EQ(changed_source(), "");
  touch_in_future("other/other.go");
  EXPECT_EQ(changed_source(), "");
  touch_in_future("main.go");
  EXPECT_EQ(changed_source(), "main.go");
}

// Git rewrites a file if it differs between two commits.
TEST_F(StaleProgram, IgnoresSwitchingToAnotherCommitAndBack) {
  project.write("tree/parse.h", "static int x = 1;\n");
  commit("second");
  build("c++ -MMD -o main.o -c main.cpp && c++ main.o -o bench");
  const std::string in_an_hour = std::to_string(std::time(nullptr) + 3600);
  for (const char* to : {"HEAD~1", "-"}) {
    const std::string line = "git checkout --quiet " + std::string(to);
    ASSERT_EQ(shell(line, project.root(), {{"GIT_COMMITTER_DATE", "@" + in_an_hour + " +0000"}}).exit, 0);
    touch_in_future("parse.h");
    EXPECT_EQ(changed_source(), to == std::string("-") ? "" : "parse.h") << to;
  }
  project.write("tree/parse.h", "static int x = 2;\n");
  touch_in_future("parse.h");
  EXPECT_EQ(changed_source(), "parse.h") << "it was edited since";
}

TEST_F(StaleProgram, IgnoresPathsThatAreNotProgramsOfARepository) {
  EXPECT_EQ(changed_since_built("/no/such/file"), "");
  EXPECT_EQ(changed_since_built("/bin/sh"), "");
  EXPECT_EQ(changed_since_built(project.root()), "");
}

}  // namespace
}  // namespace harness
