#include "harness/formats/suites/node_options.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace harness {
namespace {

// The command line of the Node that a suite's command ends up with.
std::string started_by(const std::vector<std::string>& arguments, const Question& question = {.seed = 7}) {
  Command command;
  command.arguments = arguments;
  command.output = Command::Keep::whole;
  add_node_options(command, question);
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

TEST(NodeOptions, LeaveTheHeapOfAPlainRunAlone) {
  const auto with = [](const Question& question) { return started_by({"node", "-e", tell}, question); };
  const auto has_large_heap = testing::HasSubstr("--min-semi-space-size"),
             has_one_thread = testing::HasSubstr("--single-threaded-gc");
  EXPECT_THAT(with({.seconds = 0.5, .shares_core = true, .is_plain = true}),
              testing::AllOf(testing::Not(has_large_heap), has_one_thread));
  EXPECT_THAT(with({.seconds = 0.5, .is_plain = true}), testing::Not(testing::HasSubstr("--")));
  EXPECT_THAT(with({.seconds = 0.03, .shares_core = true}),
              testing::AllOf(has_large_heap, testing::Not(has_one_thread)))
      << "as in earlier runs";
}

}  // namespace
}  // namespace harness
