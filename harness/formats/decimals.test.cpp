#include "harness/formats/decimals.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/formats/format.h"

namespace harness {
namespace {

using testing::ElementsAre;

// Converts all numbers of a column, with "?" for each ambiguous one.
std::vector<std::string> convert_decimal_column(char separator, const std::vector<std::string>& column) {
  Decimals decimals(separator);
  for (const std::string& text : column) decimals.see(text);
  std::vector<std::string> out;
  for (const std::string& text : column) {
    try {
      out.push_back(decimals.with_point(text));
    } catch (const BadFormat&) {
      out.emplace_back("?");
    }
  }
  return out;
}

TEST(Decimals, APointIsAmbiguousIfThereAreShortWholeNumbers) {
  for (const char separator : {';', ',', '\t'})
    EXPECT_THAT(convert_decimal_column(separator, {"897", "1.171"}), ElementsAre("897", "?"));
}

TEST(Decimals, OtherNumbersDisambiguateASeparator) {
  EXPECT_THAT(convert_decimal_column(';', {"897", "1.171", "1.234.567"}), ElementsAre("897", "1171", "1234567"));
  EXPECT_THAT(convert_decimal_column(';', {"897", "1.171", "1.170,5"}), ElementsAre("897", "1171", "1170.5"));
  EXPECT_THAT(convert_decimal_column(';', {"897", "1.171", "0.998"}), ElementsAre("897", "1.171", "0.998"));
  EXPECT_THAT(convert_decimal_column(';', {"897", "1.171", "12345"}), ElementsAre("897", "1.171", "12345"));
  EXPECT_THAT(convert_decimal_column('\t', {"897", "1,171", "1,234,567"}), ElementsAre("897", "1171", "1234567"));
  EXPECT_THAT(convert_decimal_column(',', {"897", "1.171", "1,234,567"}), ElementsAre("897", "1.171", "1234567"));
  EXPECT_THAT(convert_decimal_column(';', {"1,5", "1.5", "1.234"}), ElementsAre("1.5", "1.5", "?"));
}

TEST(Decimals, SpacesAndApostrophesSeparateThousands) {
  EXPECT_THAT(convert_decimal_column(';', {"1 170", "1'170,5", "1\u202f170", "1\u00a0170.25", "1\u2019170"}),
              ElementsAre("1170", "1170.5", "1170", "1170.25", "1170"));
  EXPECT_THAT(convert_decimal_column(';', {"897", "1'170", "1.171"}), ElementsAre("897", "1170", "1.171"));
}

TEST(Decimals, LeavesOtherTextUnchanged) {
  const std::vector<std::string> others = {"", "-", "n/a", "nan", "1 5", "1.2.3", "24.12.2026", "'1170", "1,2,3"};
  EXPECT_EQ(convert_decimal_column(';', others), others);
}

TEST(Decimals, ReportsAGuessOnlyForFilesWithSemicolons) {
  const auto guessed = [](char separator, const std::vector<std::string>& column) {
    Decimals decimals(separator);
    for (const std::string& text : column) decimals.see(text);
    return decimals.guessed();
  };
  EXPECT_EQ(guessed(';', {"1.171", "1.234"}), "1.171");
  EXPECT_EQ(guessed(';', {"1.171", "1.2345"}), "");
  EXPECT_EQ(guessed(',', {"1.171", "1.234"}), "");
}

TEST(Decimals, ExportedNumbersAreUnambiguous) {
  EXPECT_EQ(unmistakable("1.171"), "1.1710");
  for (const char* plain : {"1171", "0.171", "1.17", "1e-09"}) EXPECT_EQ(unmistakable(plain), plain);
}

}  // namespace
}  // namespace harness
