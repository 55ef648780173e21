// Tests comparisons that take many minutes: their plan lines, and where the time goes.
#include <gmock/gmock.h>

#include <algorithm>
#include <string>
#include <vector>

#include "harness/compare/testing.h"

namespace harness {
namespace {

using testing::HasSubstr;

class SlowPlans : public Sessions {
 protected:
  ComparisonResult run_gate() {
    Tools tools{*store_, launcher_, log_};
    return harness::compare({.kind = SessionKind::gate}, sides_of("suite", ""), tools);
  }
  // Returns the text of each benchmark's W125.
  std::vector<std::string> preparation_warnings() {
    std::vector<std::string> texts;
    for (const Finding& f : run_gate().findings) {
      if (f.code == "W125") texts.push_back(f.text);
    }
    return texts;
  }
  // Simulates a suite that chooses its own iterations, and whose processes spend most of their time preparing data.
  void simulate_slow_preparation() {
    launcher_.start_s = 0.01;
    launcher_.takes_s = 10;
  }

  struct : Listener {
    void say(const std::string& line) override { lines.push_back(line); }
    // Returns the last line that begins with `word`.
    std::string line(const std::string& word) const {
      const auto found = std::find_if(lines.rbegin(), lines.rend(),
                                      [&](const std::string& each) { return each.starts_with(word + " "); });
      return found == lines.rend() ? "" : *found;
    }
    std::vector<std::string> lines;
  } log_;
};

TEST_F(SlowPlans, WarnIfPreparingDataTakesMostOfTheTime) {
  for (int i = 0; i < 5; ++i) launcher_.benchmarks["b" + std::to_string(i)] = scattered(1e-3, 1);
  EXPECT_THAT(preparation_warnings(), testing::IsEmpty());
  EXPECT_THAT(log_.line("Measuring"), testing::Not(HasSubstr("W125")));
  simulate_slow_preparation();
  EXPECT_THAT(preparation_warnings(), testing::AllOf(testing::SizeIs(5), testing::Each(HasSubstr("static variable"))));
  EXPECT_THAT(log_.line("Measuring"), HasSubstr(", most of it to prepare data (W125), at most "));
  launcher_.accepts_iterations = true;
  EXPECT_THAT(preparation_warnings(), testing::AllOf(testing::SizeIs(5), testing::Each(HasSubstr("with less data"))));
}

TEST_F(SlowPlans, DoNotCountCalibrationTimeTwice) {
  launcher_.benchmarks = {{"a", scattered(1, 1)}};
  launcher_.start_s = 0.01;
  launcher_.takes_s = 20;  // per pair
  launcher_.accepts_iterations = true;
  EXPECT_THAT(preparation_warnings(),
              testing::ElementsAre(HasSubstr("each process takes about 10 s to measure for 3")));
}

TEST_F(SlowPlans, ReserveTheExtraTimeForASlowFirstLook) {
  for (int i = 0; i < 55; ++i) launcher_.benchmarks["b" + std::to_string(i)] = scattered(1e-3, 1.07);
  const Deadline start = launcher_.now();  // the first look takes 456 s, and confirming them all would take 990 s
  const ComparisonResult result = run_gate();
  EXPECT_THAT(log_.line("Measuring"), HasSubstr(", at most 15 m 00 s, or 20 m "));
  EXPECT_LE(seconds_since(launcher_, start), 900);
  const auto slower = std::count_if(result.verdicts.begin(), result.verdicts.end(),
                                    [](const Verdict& v) { return v.verdict == VerdictKind::slower; });
  EXPECT_GE(slower, 20);
}

}  // namespace
}  // namespace harness
