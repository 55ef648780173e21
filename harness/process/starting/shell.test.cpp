#include "harness/process/starting/shell.h"

#include <gtest/gtest.h>

#include <cstdlib>
#include <fstream>

#include "harness/support/temporary.h"
#include "harness/text/build_display.h"

namespace harness {
namespace {

TEST(Shell, GivesTheSameResultWithAndWithoutTheShell) {
  for (const std::string words :
       {"a  b", "'' 'a b'c", R"('$X\ "*')", "$X", R"('it'\''s')", "/de?", "~", "a #b", "a | cat", "'a"}) {
    const std::string line = "exec printf '[%s]' " + words;
    const ShellResult direct = shell(line, "/", {{"X", "x"}}), reference = shell(":; " + line, "/", {{"X", "x"}});
    EXPECT_EQ(direct.output, reference.output) << words;
    EXPECT_EQ(direct.exit, reference.exit) << words;
  }
  EXPECT_EQ(shell("exec no-such-program").exit, 127);
  EXPECT_EQ(shell("exec /no/such/program").exit, 127);
  EXPECT_EQ(shell("exec cat", "", {{"PATH", "/nowhere"}}).exit, 127);
}

TEST(Shell, ShowsTheLastLineOfABuildThatWaits) {
  const TemporaryFolder folder;
  std::string shown;
  const auto say = [&](const std::string& line) {
    if (!shown.empty()) return;
    shown = line;
    std::ofstream(folder.path + "/seen").close();
  };
  const ShellResult result =
      shell_for_build(R"(printf 'one\n10 %%\rProceed? '; until [ -e seen ]; do sleep 0.01; done)", folder.path, {}, 20,
                      folder.path + "/log", say, 0.01);
  EXPECT_EQ(result.exit, 0);
  EXPECT_EQ(shown, "  Proceed?");
}

TEST(Shell, DisablesPromptsOfPnpmOnlyInPnpmBuilds) {
  if (std::getenv("CI") != nullptr) GTEST_SKIP() << "pnpm asks nothing in CI";
  const std::string line = "echo $GIT_TERMINAL_PROMPT $CI $CONTINUOUS_INTEGRATION $npm_config_frozen_lockfile";
  EXPECT_EQ(shell_for_build(line, "/", {}, 20).output, "0");
  EXPECT_EQ(shell_for_build(line + " # pnpm install", "/", {}, 20).output, "0 true false");
}

TEST(Shell, ShowsEvenASilentBuildInTheProgressDisplay) {
  const TemporaryFolder folder;
  std::string shown;
  build_display() = [&](const std::string& line) {
    shown = line;
    std::ofstream(folder.path + "/seen").close();
  };
  shell_for_build("until [ -e seen ]; do sleep 0.01; done", folder.path, {}, 10, folder.path + "/log", {});
  build_display() = {};
  EXPECT_EQ(shown, "building");
}

}  // namespace
}  // namespace harness
