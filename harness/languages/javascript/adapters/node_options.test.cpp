#include "harness/languages/javascript/adapters/node_options.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace harness {
namespace {

// Returns the command line of the Node process that a suite's command finally starts.
std::string node_command_line(const std::vector<std::string>& arguments, const AdapterRequest& request = {.seed = 7}) {
  Command command;
  command.arguments = arguments;
  command.output = Command::Keep::whole;
  add_node_options(command, request);
  const Outcome outcome = run(command, {});
  EXPECT_EQ(outcome.exit, 0) << outcome.failure << outcome.errors;
  return outcome.output;
}

const std::string print_command_line = "process.stdout.write(require('fs').readFileSync('/proc/self/cmdline', 'utf8'))";

TEST(NodeOptions, ReachNodeDirectlyAndThroughScripts) {
  const auto has_both =
      testing::AllOf(testing::HasSubstr("--no-concurrent-recompilation"), testing::HasSubstr("--random-seed=7"));
  EXPECT_THAT(node_command_line({"node", "-e", print_command_line}), has_both);
  EXPECT_THAT(node_command_line({"sh", "-c", "node -e \"" + print_command_line + "\""}), has_both);
  EXPECT_THAT(node_command_line({"env", "A=b", "node", "-e", print_command_line}), has_both);
}

TEST(NodeOptions, PutOffFullCollectionsOnlyIfALongRunFollows) {
  const auto has_large_heap = testing::HasSubstr("--initial-old-space-size");
  AdapterRequest request = {.shares_core = true, .is_plain = true};
  EXPECT_THAT(node_command_line({"node", "-e", print_command_line}, request), testing::Not(has_large_heap));
  request.has_long_run = true;
  EXPECT_THAT(node_command_line({"node", "-e", print_command_line}, request), has_large_heap);
}

TEST(NodeOptions, LeaveTheHeapOfAPlainRunAlone) {
  const auto with = [](const AdapterRequest& request) {
    return node_command_line({"node", "-e", print_command_line}, request);
  };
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
