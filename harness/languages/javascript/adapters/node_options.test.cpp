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
  const std::string counts_full_collections = R"(
    const profiler = new (require("v8").GCProfiler)(), kept = [];
    profiler.start();
    for (let i = 0; i < 4e6; ++i) kept[i % 2e5] = [i, i];
    process.stdout.write(String(profiler.stop().statistics.some(({gcType}) => gcType === "MarkSweepCompact")));)";
  AdapterRequest request = {.shares_core = true, .is_plain = true};
  EXPECT_EQ(node_command_line({"node", "-e", counts_full_collections}, request), "true");
  request.has_long_run = true;
  EXPECT_EQ(node_command_line({"node", "-e", counts_full_collections}, request), "false");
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
