// Builds, layouts and trials need the program itself, and not the `env` that starts it in its folder.
#include "harness/process/starting/started_program.h"

#include <gtest/gtest.h>

namespace harness {
namespace {

TEST(StartedPrograms, AreFoundBehindEnv) {
  const struct {
    std::vector<std::string> command;
    std::size_t expected_index;
    const char* path;
  } cases[] = {
      {{"./bench", "-C", "part"}, 0, "./bench"},
      {{"env", "-C", "part", "./bench.test"}, 3, "part/bench.test"},
      {{"env", "-C", "part", "SIZE=1", "../target/parse", "--all"}, 4, "target/parse"},
      {{"env", "SIZE=1", "./bench"}, 2, "./bench"},
      {{"env", "-C", "part", "node", "speed.mjs"}, 3, "node"},
      {{"env", "-C", "part", "/opt/bench"}, 3, "/opt/bench"},
      {{"env", "-i", "./bench"}, 2, "./bench"},
      {{"env", "-u", "LANG", "-iu", "HOME", "--unset=A", "--chdir=part", "B=1", "./bench"}, 8, "part/bench"},
      {{"/usr/bin/env", "-Cpart", "--", "./bench", "-C", "other"}, 3, "part/bench"},
      {{"env", "A=1", "env", "-C", "part", "./bench"}, 5, "part/bench"},
      {{"env", "-S", "-C part ./bench 3"}, 0, "env"},
      {{"./env", "-i", "./bench"}, 0, "./env"},
      {{"env", "-C", "part"}, 0, "env"},
  };
  for (const auto& c : cases) {
    EXPECT_EQ(program_index(c.command), c.expected_index) << c.path;
    EXPECT_EQ(program_path(c.command), c.path);
  }
}

TEST(StartedPrograms, AreFoundInStringsThatEnvSplits) {
  const StartedCommand started = without_env_prefix({"env", "-S", "-C part A=1 ./bench 'a b'", "3"});
  EXPECT_EQ(started.arguments, (std::vector<std::string>{"./bench", "a b", "3"}));
  EXPECT_EQ(started.entered.string(), "part");
}

TEST(StartedPrograms, MayBeMissing) {
  Command command;
  for (const std::vector<std::string>& arguments : {std::vector<std::string>{"env"}, {"env", "-C", "packages"}}) {
    command.arguments = arguments;
    EXPECT_EQ(started_program(command).program.string(), "") << "env says what it lacks";
  }
}

}  // namespace
}  // namespace harness
