#include "harness/process/typed_command.h"

#include <gmock/gmock.h>

#include "harness/process/process.h"

namespace harness {
namespace {

TEST(TypedCommand, OnlyUnquotedOperatorsThatAreWordsNeedAShell) {
  for (const char* line : {"", "a --filter=A|B", "a '|' \"<\" \\;", "find . -exec wc {} ;", "a X=1", "a ''"})
    EXPECT_EQ(command_arguments(line), split_arguments(line));
  for (const char* line : {"a && b 'c d'", "a ; b", "X=1 a || b"})
    EXPECT_THAT(command_arguments(line), ::testing::ElementsAre("sh", "-c", line));
  EXPECT_THAT(command_arguments("X='1 2' a"), ::testing::ElementsAre("env", "X=1 2", "a"));
}

TEST(TypedCommand, APipelineFailsIfAnyOfItsProgramsDoes) {
  for (const auto& [line, exit] :
       {std::pair("echo a | grep -q a", 0), {"false | cat", 1}, {"true | false", 1}, {"sh -c 'exit 141' | cat", 0}}) {
    Command command;
    command.arguments = command_arguments(line);
    EXPECT_EQ(run(command, Limits()).exit, exit) << line;
  }
}

TEST(TypedCommand, ArgumentsKeepTheirMeaningInTheShell) {
  EXPECT_EQ(command_arguments("a --filter=A|B < in").back(), "exec a '--filter=A|B' < in");
  EXPECT_EQ(command_arguments("find -exec a {} ; ; b").back(), "find -exec a {} ';' ; b");
}

TEST(TypedCommand, OptionsReachTheBenchmarkOrTheUserIsAsked) {
  EXPECT_EQ(command_arguments("cd b && ./a", true)[2], "cd b && ./a \"$@\"");
  EXPECT_THAT(command_arguments("./a | tee log", true).back(), ::testing::HasSubstr("sh -c './a | tee log' sh"));
}

}  // namespace
}  // namespace harness
