#include "harness/text/printable_text.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/text/text.h"

namespace harness {
namespace {

TEST(Visible, EscapesControlCharacters) {
  const struct {
    std::string text, shown;
  } cases[] = {
      {"core/gemm µs 日本", "core/gemm µs 日本"},
      {"a\x1b[31mred", "a\\x1b[31mred"},
      {"\x1b]0;title\a", "\\x1b]0;title\\x07"},
      {"good\rbad", "good\\x0dbad"},
      {"\u202Egnp.exe", "\\u202egnp.exe"},
      {"\u0085\u009B31m", "\\x85\\x9b31m"},
      {"\u2066x\u2028y", "\\u2066x\\u2028y"},
      {"\xff", "\uFFFD"},
      {"two\nlines", "two lines"},
  };
  for (const auto& [text, shown] : cases) EXPECT_EQ(visible(text), shown);
}

TEST(Visible, EscapesWorkflowCommands) {
  EXPECT_EQ(visible("::error::x"), "\\::error::x");
  EXPECT_EQ(visible("  ::error::x"), "  \\::error::x");
  EXPECT_EQ(visible("a ##[error]x"), "a #\\#[error]x");
  EXPECT_EQ(visible("x ##vso[task.complete]y"), "x #\\#vso[task.complete]y");
  EXPECT_EQ(visible("a ## b[1] C#"), "a ## b[1] C#");
  EXPECT_EQ(visible("std::sort/1"), "std::sort/1");
  EXPECT_EQ(visible_lines("it said:\n\t::error::x\nno more"), "it said:\n\t\\::error::x\nno more");
  EXPECT_EQ(finding_line({"W205", "a\rb", "c\n##[error]d"}), "W205  a\\x0db: c\n#\\#[error]d\n");
}

TEST(Visible, TablesStayAlignedWithEscapedText) {
  EXPECT_EQ(table({{"name"}, {"n", true}}, {{"::error::a", "1"}, {"b\x1b[0m", "20"}}),
            "name          n\n\\::error::a   1\nb\\x1b[0m     20\n");
}

TEST(Visible, NamesLoseTheirPadding) {
  EXPECT_EQ(visible_name("parse:  a\x1b      "), "parse:  a\\x1b");
  EXPECT_EQ(finding_line({.code = "W126", .subject = "parse    ", .text = "why"}), "W126  parse: why\n");
}

}  // namespace
}  // namespace harness
