#include "harness/process/errors/terminal_text.h"

#include <gtest/gtest.h>

#include "harness/process/errors/last_words.h"

namespace harness {
namespace {

TEST(TerminalText, HasEveryStateOfALineWithoutEscapes) {
  const std::pair<std::string, std::vector<std::string>> cases[] = {
      {"a\r\n\n \nb\tc", {"a", "b\tc"}},
      {"\rloss: 0.55\rloss: 2\r       \r", {"loss: 0.55", "loss: 2"}},
      {"\x1b[1;32mgreen\x1b[0m \x1b[38:5:1mred\x1b(B\x1b[m\x1b[?25h\x1b[K", {"green red"}},
      {"\x1b]0;loss: 9\atitle \x1b]8;;file:///a\x1b\\link\x1b]8;;\x1b\\", {"title link"}},
      {"loss: 9.5\b\b\b2 µ\bs", {"loss: 2 s"}},
      {"loss: 9.5\x1b[3D2\x1b[2Cs", {"loss: 2  s"}},
      {"a\x1b[2K\x1b[1Gb\x1b[1000Dc\x1b[Ad\x1b[2J\x1b[He", {"a", "b", "c", "d", "e"}},
      {"µs: 9.5\x1b[5G2\x1b[8Gx", {"µs: 2  x"}},
      {"loss: \0337 9\0338 2", {"loss:  9", "loss:  2"}},
      {"loss: \x1b[s9\x1b[u2", {"loss: 9", "loss: 2"}},
      {"a\x1b[3\nb\x1b]0;cut\nc\x1b", {"a", "b", "c"}},
  };
  for (const auto& [output, lines] : cases) EXPECT_EQ(drawn_lines(output), lines) << output;
}

TEST(TerminalText, KeepsItsLineNumbers) { EXPECT_EQ(final_text("1%\r2%\rdone\r\n\n\x1b[1mlast"), "done\n\nlast\n"); }

TEST(TerminalText, DropsProgressBarsFromAFailureMessage) {
  EXPECT_EQ(last_words("10%\r50%\rno space left\n"), "no space left");
}

}  // namespace
}  // namespace harness
