// Comparisons that take many minutes: what their plans say, and where the time goes.
#include <gmock/gmock.h>

#include <algorithm>
#include <string>
#include <vector>

#include "harness/session/testing.h"

namespace harness {
namespace {

using testing::HasSubstr;

class SlowPlans : public Sessions {
 protected:
  Compared compared() {
    Tools tools{*store_, launcher_, told_};
    return harness::compare({.kind = SessionKind::gate}, sides_of("suite", ""), tools);
  }
  // Returns what W125 says about each benchmark.
  std::vector<std::string> remarks() {
    std::vector<std::string> texts;
    for (const Finding& f : compared().findings) {
      if (f.code == "W125") texts.push_back(f.text);
    }
    return texts;
  }
  // As a suite that chooses its iterations itself, each of whose processes spends most of its time on other things.
  void prepare_for_long() {
    launcher_.start_s = 0.01;
    launcher_.takes_s = 10;
  }

  struct : Listener {
    void say(const std::string& line) override { lines.push_back(line); }
    // The last line that begins so.
    std::string line(const std::string& word) const {
      const auto found = std::find_if(lines.rbegin(), lines.rend(),
                                      [&](const std::string& each) { return each.starts_with(word + " "); });
      return found == lines.rend() ? "" : *found;
    }
    std::vector<std::string> lines;
  } told_;
};

TEST_F(SlowPlans, SayIfPreparingDataTakesMostOfTheTime) {
  for (int i = 0; i < 5; ++i) launcher_.benchmarks["b" + std::to_string(i)] = scattered(1e-3, 1);
  EXPECT_THAT(remarks(), testing::IsEmpty());
  EXPECT_THAT(told_.line("plan"), testing::Not(HasSubstr("W125")));
  prepare_for_long();
  EXPECT_THAT(remarks(), testing::AllOf(testing::SizeIs(5), testing::Each(HasSubstr("static variable"))));
  EXPECT_THAT(told_.line("plan"), HasSubstr(", most of it to prepare data (W125), at most "));
  launcher_.can_be_told = true;
  EXPECT_THAT(remarks(), testing::AllOf(testing::SizeIs(5), testing::Each(HasSubstr("with less data"))));
}

TEST_F(SlowPlans, CountWhatATrialMeasuredOnlyOnce) {
  launcher_.benchmarks = {{"a", scattered(1, 1)}};
  launcher_.start_s = 0.01;
  launcher_.takes_s = 20;  // of a pair
  launcher_.can_be_told = true;
  EXPECT_THAT(remarks(), testing::ElementsAre(HasSubstr("each process takes about 10 s to measure for 3")));
}

TEST_F(SlowPlans, LeaveTheTimeForASlowFirstLookToIt) {
  for (int i = 0; i < 55; ++i) launcher_.benchmarks["b" + std::to_string(i)] = scattered(1e-3, 1.2);
  const Deadline start = launcher_.now();  // the first look takes 456 s, and new pairs of all would take 990 s
  const Compared found = compared();
  EXPECT_THAT(told_.line("plan"), HasSubstr(", at most 15 m 00 s, or 19 m "));
  EXPECT_LE(seconds_since(launcher_, start), 900);
  const auto slower = std::count_if(found.verdicts.begin(), found.verdicts.end(),
                                    [](const Verdict& v) { return v.verdict == VerdictKind::slower; });
  EXPECT_GE(slower, 20);
}

TEST_F(SlowPlans, CountNothingThatWouldPrepareItsDataUntilTimeIsOver) {
  launcher_.benchmarks = {{"a", scattered(1e-3, 1, 0.2)}};
  launcher_.instructions = {{"a", {500, 500}}};
  compared();
  EXPECT_THAT(told_.line("count"), HasSubstr("because times alone"));
  told_.lines.clear();
  prepare_for_long();
  compared();
  EXPECT_EQ(told_.line("count"), "");
}

}  // namespace
}  // namespace harness
