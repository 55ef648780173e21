#include "harness/formats/suites/node_options.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace harness {
namespace {

// The command line of the Node that a suite's command ends up with.
std::string started_by(const std::vector<std::string>& arguments) {
  Command command;
  command.arguments = arguments;
  command.output = Command::Keep::whole;
  add_node_options(command, 7, false);
  const Outcome outcome = run(command, {});
  EXPECT_EQ(outcome.exit, 0) << outcome.failure << outcome.errors;
  return outcome.output;
}

const std::string tell = "process.stdout.write(require('fs').readFileSync('/proc/self/cmdline', 'utf8'))";

TEST(NodeOptions, ReachTheNodeOfACommandAndOfAScript) {
  const auto has_both =
      testing::AllOf(testing::HasSubstr("--no-concurrent-recompilation"), testing::HasSubstr("--random-seed=7"));
  EXPECT_THAT(started_by({"node", "-e", tell}), has_both);
  EXPECT_THAT(started_by({"sh", "-c", "node -e \"" + tell + "\""}), has_both);
  EXPECT_THAT(started_by({"env", "A=b", "node", "-e", tell}), has_both);
}

}  // namespace
}  // namespace harness
