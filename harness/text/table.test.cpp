#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <random>
#include <sstream>

#include "harness/text/text.h"
#include "harness/text/utf8.h"

namespace harness {
namespace {

using testing::HasSubstr;
using testing::Not;

std::vector<std::string> lines_of(const std::string& text) {
  std::vector<std::string> lines;
  std::istringstream in(text);
  for (std::string line; std::getline(in, line);) lines.push_back(line);
  return lines;
}

TEST(Table, OmitsUninformativeColumns) {
  const std::vector<Column> columns = {{"name"}, {"platform", false, true}, {"note"}, {"n", true}};
  const std::string same = table(columns, {{"a", "native", "", "8"}, {"b", "native", "", "8"}}, 80);
  EXPECT_EQ(same, "name  n\na     8\nb     8\n");
  EXPECT_THAT(table(columns, {{"a", "native", "", "8"}, {"b", "node", "", "8"}}, 80), HasSubstr("platform"));
  EXPECT_THAT(table(columns, {{"a", "native", "", "8"}}, 80), HasSubstr("native"));
  EXPECT_EQ(table(columns, {{"a", "native", "", "8"}}, 12), "name  n\na     8\n") << "there's no room for it";
}

TEST(Table, PutsLongNamesAndNotesOnLinesOfTheirOwn) {
  const std::vector<Column> columns = {{"verdict"}, {"benchmark"}, {"change", true}, {""}};
  const std::vector<std::vector<std::string>> rows = {
      {"slower", "a/long/name/of/some/benchmark", "+10.0 %", "confirmed by 20 more pairs"},
      {"same", "b", "+0.1 %", ""}};
  EXPECT_EQ(table(columns, rows, 40),
            "verdict  benchmark                change\n"
            "slower   a/long/name/of/some/benchmark\n"
            "                                 +10.0 %\n"
            "    confirmed by 20 more pairs\n"
            "same     b                        +0.1 %\n");
  EXPECT_EQ(lines_of(table(columns, rows, 120)).size(), 3);
}

TEST(Table, FitsTheWidthWithoutTruncating) {
  std::mt19937 random(1);
  const auto random_word = [&](std::size_t max_length) {
    return std::string(1 + random() % max_length, char('a' + random() % 26));
  };
  for (int i = 0; i < 300; ++i) {
    std::vector<std::vector<std::string>> rows;
    for (int row = 0; row < 4; ++row)
      rows.push_back({random_word(9), random_word(60), random_word(9), random_word(18),
                      random_word(30) + " " + random_word(30) + " " + random_word(30)});
    const std::string text = table({{"a"}, {"b"}, {"c", true}, {"d", true}, {"e"}}, rows, 80);
    for (const std::string& line : lines_of(text)) EXPECT_LE(width(line), 80U) << text;
    for (const auto& row : rows) {
      for (const std::string& cell : row) EXPECT_THAT(text, HasSubstr(cell.substr(0, cell.find(' '))));
    }
  }
}

TEST(Table, ColourCodesHaveNoWidth) {
  EXPECT_EQ(width("\033[38;5;208mslower\033[0m"), 6U);
  EXPECT_EQ(width("▲ µs"), 4U);
}

TEST(Table, AlignsWideAndCombiningCharacters) {
  EXPECT_EQ(table({{"name"}, {"n", true}}, {{"日本語", "1"}, {"cafe\u0301", "2"}, {"🚀", "3"}, {"\xff", "4"}}, 80),
            "name    n\n日本語  1\ncafe\u0301    2\n🚀      3\n\uFFFD       4\n");
  EXPECT_THAT(wrapped("日本 語", 6), testing::ElementsAre("日本", "語"));
}

TEST(FirstColumns, EndBetweenCharacters) {
  EXPECT_EQ(first_columns("日本語", 5), "日本");
  EXPECT_EQ(first_columns("e\u0301e", 1), "e\u0301");
  EXPECT_EQ(first_columns("ab", 5), "ab");
}

TEST(Wrapped, BreaksBetweenWords) {
  EXPECT_THAT(wrapped("one two three", 7), testing::ElementsAre("one two", "three"));
  EXPECT_THAT(wrapped("", 7), testing::IsEmpty());
}

}  // namespace
}  // namespace harness
