#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <optional>
#include <string>

#include "harness/support/error.h"
#include "harness/targets/budget.h"

namespace budget {
namespace {

using harness::Error;

TEST(Target, ReadsBoundsRangesAndUnits) {
  struct Row {
    const char* text;
    std::optional<double> lo, hi;
    const char* unit;
  };
  const Row rows[] = {{"< 50 ms", {}, 0.05, "s"},        {">= 6x", 6, {}, "x"},
                      {"70..85 %", 0.7, 0.85, "share"},  {"< 32 MB", {}, 32e6, "B"},
                      {"<= 2 MB/h", {}, 2e6, "B/h"},     {"> 85 of 100", 0.85, {}, "share"},
                      {"1..100 KiB", 1024, 102400, "B"}, {">= 99.9 %", 0.999, {}, "share"},
                      {"0.5..0.75 s", 0.5, 0.75, "s"},   {"<= 0 pieces", {}, 0, "1"}};
  for (const Row& row : rows) {
    const Target t = parse_target(row.text, "target");
    EXPECT_EQ(t.unit, row.unit) << row.text;
    ASSERT_EQ(t.lo.has_value(), row.lo.has_value()) << row.text;
    ASSERT_EQ(t.hi.has_value(), row.hi.has_value()) << row.text;
    EXPECT_NEAR(t.lo.value_or(0), row.lo.value_or(0), 1e-9) << row.text;
    EXPECT_NEAR(t.hi.value_or(0), row.hi.value_or(0), 1e-6) << row.text;
  }
}

TEST(Target, RejectsMalformedText) {
  for (const char* text : {"", "50 ms", "< ms", "< 1,000", "85..70 %", "< 1..2 s", "70.. %", "< nan s", "< inf s"})
    EXPECT_THROW(parse_target(text, "target"), Error) << text;
}

TEST(Budgets, AreReadStrictly) {
  const auto refusal = [](const std::string& text) -> std::string {
    try {
      parse_budgets(text, "b.toml");
    } catch (const Error& error) {
      return error.what();
    }
    return "none";
  };
  const std::string head = "[[budget]]\nid = \"a\"\ntitle = \"t\"\nsection = \"1\"\n";
  EXPECT_EQ(refusal(head + "target = \"< 1 s\"\nbenchmark = \"x\"\n"), "none");
  EXPECT_THAT(refusal(head + "target = \"< 1 s\"\nbenchmrk = \"x\"\n"), testing::HasSubstr("did you mean 'benchmark'"));
  EXPECT_THAT(refusal(head + "target = \"1 s\"\nbenchmark = \"x\"\n"), testing::HasSubstr("b.toml:5:"));
  EXPECT_THAT(refusal(head + "target = \"< 1 s\"\n"), testing::HasSubstr("needs exactly one of"));
  EXPECT_THAT(refusal(head + "target = \"< 1 x\"\nbenchmark = \"x\"\nreach = \"> 5 ms\"\n"),
              testing::HasSubstr("reach has to be an upper limit"));
  EXPECT_THAT(refusal(head + "target = \"< 1 x\"\nbenchmark = \"x\"\nversus = \"a=b\"\ndiffers_from = \"a=c\"\n"),
              testing::HasSubstr("one of versus"));
  EXPECT_THAT(refusal(head + "target = \"< 1 s\"\nbenchmark = \"x\"\nmissing = \"y\"\n"),
              testing::HasSubstr("needs exactly one of"));
  EXPECT_THAT(refusal(head + "target = \"< 1 s\"\nbenchmark = \"x\"\nversus = \"naive\"\n"),
              testing::HasSubstr("impl=naive"));
  EXPECT_THAT(refusal(head + "target = \"< 1 s\"\nbenchmark = \"x\"\ncores = 1\n"), testing::HasSubstr("from 2 on"));
  EXPECT_THAT(refusal(head + "target = \"< 1 s\"\nbenchmark = \"x\"\ntier = 4\n"),
              testing::HasSubstr("tier has to be 1"));
  const std::string whole = head + "target = \"< 1 s\"\nbenchmark = \"x\"\n";
  EXPECT_THAT(refusal(whole + whole), testing::HasSubstr("two targets have the id"));
}

}  // namespace
}  // namespace budget
