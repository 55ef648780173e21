#include "harness/text/gain_text.h"

#include <gtest/gtest.h>

#include <limits>

namespace harness {
namespace {

Verdict parse_verdict() {
  Verdict v;
  v.series.benchmark = "parse";
  v.base_median = 1e-3;
  return v;
}

// Returns a verdict on a number that a script prints.
Verdict printed_number_verdict(const std::string& name, Better better) {
  Verdict v = parse_verdict();
  v.series.metric = "value", v.series.unit = "1", v.series.printed = name;
  v.series.kind = MetricKind::count;
  v.series.better = better;
  return v;
}

constexpr double change_for_speedup(double times) { return 1 / times - 1; }

TEST(GainText, UsesPercentagesBelowAFactorOfTwo) {
  const Verdict v = parse_verdict();
  EXPECT_EQ(change_in_words({-0.021, -0.026, -0.016}, v, "at the start"),
            "takes 2.1 % less than at the start [1.6, 2.6]");
  EXPECT_EQ(change_in_words({0.31}, v), "takes 31 % more");
  EXPECT_EQ(
      change_in_words({change_for_speedup(43), change_for_speedup(45), change_for_speedup(41)}, v, "at the start"),
      "is 43 times as fast as at the start [41, 45]");
  EXPECT_EQ(change_in_words({change_for_speedup(65)}, v), "is 65 times as fast");
  EXPECT_EQ(change_in_words({1.9}, v), "takes 2.9 times as long");
}

TEST(GainText, LabelsBothEndsOfAnIntervalAroundZero) {
  EXPECT_EQ(change_in_words({0.009, -0.058, 0.055}, parse_verdict()), "takes 0.9 % more [5.8 less, 5.5 more]");
}

TEST(GainText, NamesTheNumberThatAScriptPrints) {
  const Verdict speed = printed_number_verdict("tables_per_second", Better::more),
                loss = printed_number_verdict("loss", Better::less);
  EXPECT_EQ(changed_name(parse_verdict().series), "parse");
  EXPECT_EQ(changed_name(speed.series), "parse's tables_per_second");
  EXPECT_EQ(change_in_words({-0.82, -0.84, -0.8}, speed), "is 82 % higher [80.0, 84.0]");
  EXPECT_EQ(change_in_words({-5.13, -5.2, -5}, speed, "at the start"),
            "is 6.1 times as high as at the start [6.0, 6.2]");
  EXPECT_EQ(change_in_words({-0.2}, loss), "is 20 % lower");
  EXPECT_EQ(change_in_words({-0.98}, loss, "at the start"), "is 50 times lower than at the start");
}

TEST(GainText, ReportsThatNothingChanged) {
  const Verdict v = parse_verdict(), loss = printed_number_verdict("loss", Better::less);
  EXPECT_EQ(change_in_words({0.0003, -0.005, 0.004}, v), "takes about the same time [0.5 less, 0.4 more]");
  EXPECT_EQ(change_in_words({0}, v, "at the start"), "takes the same time as at the start");
  EXPECT_EQ(change_in_words({0, 0, 0}, loss), "is the same");
  EXPECT_EQ(gain_text({0.0003}, v), "0.0 %");
}

TEST(GainText, GivesOnlyTheDirectionIfTheOldValueWasZero) {
  constexpr double infinite = std::numeric_limits<double>::infinity();
  Verdict errors = printed_number_verdict("errors", Better::less), hits = printed_number_verdict("hits", Better::more);
  EXPECT_EQ(change_in_words({-infinite}, hits, "at the start"), "is higher than at the start") << "it was 0 only then";
  errors.base_median = hits.base_median = 0;
  EXPECT_EQ(change_in_words({infinite, infinite, infinite}, errors), "is higher");
  EXPECT_EQ(change_in_words({5, 5, 5}, errors), "is higher") << "as earlier versions noted it";
  EXPECT_EQ(gain_text({-infinite}, hits) + gain_interval({-infinite, -infinite, -infinite}, hits), "higher");
}

TEST(GainText, HasAShortFormForLists) {
  const Verdict v = parse_verdict(), speed = printed_number_verdict("speed", Better::more);
  EXPECT_EQ(gain_text({-0.021}, v), "2.1 %");
  EXPECT_EQ(gain_text({0.125}, v), "-12.5 %");
  EXPECT_EQ(gain_interval({-0.021, -0.026, -0.016}, v), "[1.6, 2.6]");
  EXPECT_EQ(gain_text({change_for_speedup(43)}, v), "43 times as fast");
  EXPECT_EQ(gain_interval({change_for_speedup(43), change_for_speedup(45), change_for_speedup(41)}, v), "[41, 45]");
  EXPECT_EQ(gain_text({-0.6}, speed), "60.0 %");
  EXPECT_EQ(gain_text({-5.13}, speed), "6.1 times as high");
  EXPECT_EQ(gain_text({-5.13}, Verdict()), "513.0 %") << "nobody knows any more what it is of";
}

}  // namespace
}  // namespace harness
