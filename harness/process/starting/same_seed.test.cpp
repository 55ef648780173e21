// Tests that the values that runtimes randomise at startup are equal within a pair, and differ between pairs.
#include "harness/process/starting/same_seed.h"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>

#include "harness/process/suite.h"
#include "harness/support/temporary.h"

namespace harness {
namespace {

std::string output_with_seed(SuiteKind kind, const std::vector<std::string>& program, std::uint32_t seed) {
  SuiteSpec suite;
  suite.kind = kind;
  suite.command = program;
  LaunchRequest request;
  request.benchmarks.resize(1);
  request.same_seed = seed;
  const PreparedLaunch launch(suite, {}, request);
  Command command = launch.command();
  command.output = Command::Keep::whole;
  const Outcome outcome = run(command, {});
  EXPECT_EQ(outcome.exit, 0) << outcome.failure << outcome.errors;
  return outcome.output;
}

struct Program {
  std::string name;
  SuiteKind kind;
  std::vector<std::string> command;
};

class SameSeed : public testing::TestWithParam<Program> {};
TEST_P(SameSeed, DependsOnlyOnThePairsSeed) {
  const auto& [name, kind, command] = GetParam();
  const std::string first = output_with_seed(kind, command, 7);
  EXPECT_THAT(first, testing::Not(testing::IsEmpty()));
  EXPECT_EQ(first, output_with_seed(kind, command, 7));
  EXPECT_NE(first, output_with_seed(kind, command, 8));
}

const std::string node_worker_script = R"js(new (require("worker_threads").Worker)("console.log(Math.random())",
    {eval: true, execArgv: process.execArgv}))js";
const std::string node_child_script = R"js(require("child_process").spawn(process.execPath, ["-p", "Math.random()"],
    {stdio: "inherit"}))js";
const Program programs[] = {{"Python", SuiteKind::command, {"python3", "-c", "print(hash('a'))"}},
                            {"Perl", SuiteKind::command, {"perl", "-e", "print keys %{{map {$_ => 1} 1..99}}"}},
                            {"Node", SuiteKind::tinybench, {"node", "-p", "Math.random()"}},
                            {"NodeInAScript", SuiteKind::tinybench, {"sh", "-c", "node -p 'Math.random()'"}},
                            {"ThreadOfNode", SuiteKind::tinybench, {"node", "-e", node_worker_script}},
                            {"ProcessOfNode", SuiteKind::tinybench, {"node", "-e", node_child_script}}};
INSTANTIATE_TEST_SUITE_P(Programs, SameSeed, testing::ValuesIn(programs),
                         [](const auto& param_info) { return param_info.param.name; });

// Imitates asdf and Volta: a script that removes itself from PATH and starts the next `node`.
TEST(SameSeedOfNode, WorksThroughAVersionManager) {
  const TemporaryFolder folder;
  const std::string node = folder.path + "/node", path = std::getenv("PATH");
  std::ofstream(node) << fmt::format("#!/bin/sh\nPATH=$(echo \"$PATH\" | sed s,{}:,,) exec node \"$@\"\n", folder.path);
  std::filesystem::permissions(node, std::filesystem::perms::owner_all);
  setenv("PATH", (folder.path + ":" + path).c_str(), 1);
  const std::string first = output_with_seed(SuiteKind::tinybench, {"node", "-p", "Math.random()"}, 7);
  const std::string second = output_with_seed(SuiteKind::tinybench, {"node", "-p", "Math.random()"}, 7);
  setenv("PATH", path.c_str(), 1);
  EXPECT_THAT(first, testing::Not(testing::IsEmpty()));
  EXPECT_EQ(first, second);
}

TEST(HashSeeds, RespectTheUsersOwnSeed) {
  setenv("PYTHONHASHSEED", "3", 1);
  Command command;
  set_hash_seeds(command, 7);
  unsetenv("PYTHONHASHSEED");
  EXPECT_FALSE(command.added.contains("PYTHONHASHSEED"));
  EXPECT_EQ(command.added.at("PERL_HASH_SEED"), "7");
}

}  // namespace
}  // namespace harness
