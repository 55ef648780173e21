#include "harness/process/starting/typed_command.h"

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
  for (const auto& [line, exit] : {std::pair("echo a | grep -q a", 0),
                                   {"false | cat", 1},
                                   {"true | false", 1},
                                   {"sh -c 'exit 141' | cat", 0},
                                   {"false | cat && true", 1},
                                   {"false|cat ; true", 1},
                                   {"true | false ; true", 1},
                                   {"yes | head -1 && true", 0},
                                   {"echo a | grep -q b || true", 0},
                                   {"for i in 1 2; do test $i = 2 | cat; done", 1},
                                   {"true | cat ; false", 1},
                                   {"(false | cat) && true", 1},
                                   {"true ; false | cat", 1},
                                   {"if true | false; then :; fi", 0},
                                   {"true > /dev/null; false", 1}}) {
    Command command;
    command.arguments = command_arguments(line);
    EXPECT_EQ(run(command, Limits()).exit, exit) << line;
  }
}

TEST(TypedCommand, ArgumentsKeepTheirMeaningInTheShell) {
  EXPECT_EQ(command_arguments("a --filter=A|B < in").back(), "exec a '--filter=A|B' < in");
  EXPECT_EQ(command_arguments("find -exec a {} ; ; b").back(), "find -exec a {} ';' ; b");
}

TEST(TypedCommand, ASemicolonOnTheCommandLineNeedsNoSpaces) {
  for (const char* line : {"echo a; sleep 1", "echo a;sleep 1", "echo a ;sleep 1"})
    EXPECT_THAT(command_arguments(with_separate_semicolons(line)),
                ::testing::ElementsAre("sh", "-c", "echo a ; sleep 1"));
  for (const char* line : {"find -exec a {} ;", "find -exec a {} \\;", "a 'b;' \"c; d\"", "sed s/a/b/;s/c/d/"})
    EXPECT_EQ(command_arguments(with_separate_semicolons(line)), split_arguments(line));
}

TEST(TypedCommand, WordsThatAShellWouldChangeGetAWarning) {
  for (const char* line :
       {"a $(b)", "a <in", "a >out", "a *.txt", "a; b", "a -x; b", "a ~/b", "a \"$HOME\"", "X=$Y a", "a b|c", "a `b`"})
    EXPECT_THAT(shell_syntax_warning(line), ::testing::EndsWith("sh -c '" + std::string(line) + "'"));
  for (const char* line : {"", "a --filter=A|B.*", "find -exec a {} ;", "a '*.txt' \\$b", "a -run ^$", "a *.txt && b",
                           "a http://b/?c&d", "sh -c 'a; b'"})
    EXPECT_EQ(shell_syntax_warning(line), "") << line;
}

TEST(TypedCommand, OptionsReachTheBenchmarkOrTheUserIsAsked) {
  EXPECT_EQ(command_arguments("cd b && ./a", true)[2], "cd b && ./a \"$@\"");
  EXPECT_THAT(command_arguments("./a | tee log", true).back(), ::testing::HasSubstr("sh -c './a | tee log' sh"));
}

}  // namespace
}  // namespace harness
