#include "harness/discovery/trial_build.h"

#include <gtest/gtest.h>

#include <fstream>

#include "harness/support/temporary.h"

namespace setup {
namespace {

TEST(TrialBuild, ShowsItsLastLineWhileItRuns) {
  const harness::TemporaryFolder folder;
  const std::string seen_file = folder.path + "/seen";
  std::string shown;
  const ScopedBuildProgress progress([&](const std::string& line) {
    shown = line;
    std::ofstream(seen_file).flush();
  });
  const std::string build =
      "echo '[2/9] lexer'; echo '[3/9] parser'; until [ -e '" + seen_file + "' ]; do sleep 0.1; done";
  EXPECT_EQ(run_build_command(build, 60).exit, 0) << "it ends once somebody saw it";
  EXPECT_EQ(shown, "[3/9] parser");
}

}  // namespace
}  // namespace setup
