// A small plan may have one benchmark that stays unsure; what withholds a verdict is named with what would settle it.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cmath>

#include "harness/compare/conclusion.h"
#include "harness/gate/unsure.h"
#include "harness/gate/verdict.h"
#include "harness/support/error.h"

namespace gate {
namespace {

std::vector<harness::Finding> withheld_by(std::span<const harness::Verdict> verdicts, bool strict,
                                          bool is_gate = true) {
  return advice_for_unsure(verdicts, withholding(verdicts, strict), is_gate);
}

using harness::Exit;
using harness::Verdict;
using testing::HasSubstr;

Verdict verdict(const std::string& word, double hi = 0.03) {
  Verdict v;
  v.series.benchmark = word;
  v.series.kind = "time";
  v.verdict = word;
  v.hi = std::log1p(hi);
  v.pairs = 40;
  return v;
}

TEST(Unsure, ToWhatUnsureOnesAddUp) {
  const struct {
    std::size_t same, unsure;
    double hi;
    bool strict;
    Exit exit;
  } cases[] = {
      {9, 0, 0, false, Exit::ok},
      {3, 1, 0.09, false, Exit::ok},
      {3, 1, 0.11, false, Exit::no_verdict},  // beyond twice the tolerance
      {3, 1, 0.09, true, Exit::no_verdict},
      {0, 1, 0.09, false, Exit::no_verdict},
      {0, 0, 0, false, Exit::no_verdict},
      {8, 2, 0.09, false, Exit::no_verdict},
      {9, 2, 0.09, false, Exit::ok},
      {98, 11, 0.09, false, Exit::ok},
      {88, 12, 0.09, false, Exit::no_verdict},
  };
  for (const auto& c : cases) {
    std::vector<Verdict> session(c.same, verdict("same"));
    session.insert(session.end(), c.unsure, verdict("unsure", c.hi));
    const std::string what = std::to_string(c.same) + " same, " + std::to_string(c.unsure) + " unsure";
    EXPECT_EQ(harness::exits_for(session, c.strict, true).front(), c.exit) << what;
    EXPECT_EQ(withheld_by(session, c.strict).size(), c.exit == Exit::ok ? 0 : c.unsure > 3 ? 1 : c.unsure) << what;
  }
}

TEST(Unsure, ManyThatWantTheSameAreToldAsOne) {
  std::vector<Verdict> session(24, verdict("unsure"));
  for (std::size_t i = 0; i < session.size(); ++i) {
    session[i].hi.reset();
    session[i].pairs = 0;
    session[i].series.benchmark = "b" + std::to_string(i);
  }
  session.push_back(verdict("unsure", 0.2));
  session.back().spread = 0.1;
  const auto findings = withheld_by(session, false);
  ASSERT_EQ(findings.size(), 2u);
  EXPECT_THAT(findings[0].text, HasSubstr("its results vary by")) << "it wants something else";
  EXPECT_EQ(findings[1].text,
            "the gate can neither pass nor fail: 25 benchmarks are unsure, 24 of them for one reason; more time would "
            "settle them: b0, b1, b2 and 21 more");
}

TEST(Unsure, ManyThatVaryTooMuchAreToldAsOne) {
  Verdict noisy = verdict("unsure", 0.14), wild = noisy, refused = noisy;
  noisy.spread = 0.08;
  wild.spread = 0.8;
  refused.confirmed = false;
  const std::pair<Verdict, const char*> cases[] = {
      {noisy, "vary too much. Set tolerance = \"13%\" for them in an [[override]] of bench.toml, or leave them out: "},
      {wild, "vary too much. Make them repeatable, or leave them out: "},
      {refused, "5 results are unsure; their notes say why: unsure, unsure, unsure and 2 more"},
  };
  for (const auto& [v, said] : cases) {
    const auto findings = withheld_by(std::vector<Verdict>(5, v), false);
    ASSERT_EQ(findings.size(), 1u) << said;
    EXPECT_THAT(findings[0].text, HasSubstr(said));
  }
}

TEST(Unsure, AllThatVaryTooMuchGetTheSameTolerance) {
  std::vector<Verdict> noisy(2, verdict("unsure", 0.14));
  noisy[0].spread = 0.06;
  noisy[1].spread = 0.08;
  const auto findings = withheld_by(noisy, false);
  ASSERT_EQ(findings.size(), 2u);
  for (const auto& finding : findings) EXPECT_THAT(finding.text, HasSubstr("Set tolerance = \"13%\""));
}

// It answers the question of a gate, whatever its share of the plan.
TEST(Unsure, WhatCannotHaveBecomeSlowerWithholdsNothing) {
  for (const double hi : {-0.08, 0.0, 0.04}) {
    const std::vector<Verdict> all(12, verdict("unsure", hi));
    EXPECT_EQ(harness::exits_for(all, false, true).front(), Exit::ok) << hi;
    EXPECT_EQ(harness::exits_for(all, true, true).front(), Exit::no_verdict) << "strict";
  }
  std::vector<Verdict> mixed(9, verdict("unsure", -0.08));
  mixed.push_back(verdict("unsure", 0.06));
  EXPECT_EQ(harness::exits_for(mixed, false, true).front(), Exit::ok) << "one of ten may be open";
  mixed.push_back(verdict("unsure", 0.11));
  const auto findings = withheld_by(mixed, false);
  ASSERT_EQ(findings.size(), 1u);
  EXPECT_THAT(findings[0].text, HasSubstr("11.0 % slower"));
  Verdict count = verdict("unsure");
  count.series.kind = "count";
  count.tolerance = 0;
  count.hi = 0;
  EXPECT_TRUE(withheld_by(std::vector{count}, false).empty()) << "no more of them";
  count.hi = 1;
  EXPECT_EQ(withheld_by(std::vector{count}, false).size(), 1u);
}

// A loop of a few cycles can become slower just because the linker aligns it differently.
TEST(Unsure, LessThanANanosecondWithholdsNothing) {
  const struct {
    double base_s, hi;
    Exit exit;
  } cases[] = {
      {0.7e-9, 0.5, Exit::ok},
      {0.7e-9, 1.5, Exit::no_verdict},
      {2e-9, 0.34, Exit::no_verdict},
      {0.1e-9, 0.34, Exit::no_verdict},  // the time of a byte, or a pixel
  };
  for (const auto& c : cases) {
    std::vector<Verdict> session(9, verdict("same"));
    session.push_back(verdict("unsure", c.hi));
    session.back().base_median = c.base_s;
    EXPECT_EQ(harness::exits_for(session, false, true).front(), c.exit) << c.base_s << " s, " << c.hi;
  }
}

TEST(Unsure, MoreTimeHelpsOnlyWhereMorePairsCouldDecide) {
  Verdict noisy = verdict("unsure", 0.14), early = noisy, refused = noisy;
  noisy.pairs = early.pairs = 8;
  noisy.spread = 0.8;
  early.spread = 0.02;
  refused.confirmed = false;
  EXPECT_FALSE(more_time_helps(noisy));
  EXPECT_TRUE(more_time_helps(early));
  EXPECT_FALSE(more_time_helps(refused));
  refused.lacks_pairs = true;
  EXPECT_TRUE(more_time_helps(refused));
  EXPECT_FALSE(more_time_helps(verdict("same")));
}

TEST(Unsure, SaysWhyAndWhatWouldSettleIt) {
  Verdict noisy = verdict("unsure", 0.14), wild = noisy, late = noisy, refused = noisy, unmeasured = noisy,
          begun = noisy, counted = noisy, negative = noisy, jumping = noisy;
  noisy.spread = 0.08;
  wild.spread = 0.8;
  jumping.spread = 0.004;
  jumping.lo = -*jumping.hi;
  late.pairs = 12;
  late.spread = 0.02;
  refused.confirmed = false;
  refused.note = {harness::Reason::unknown, "time ran out before it was confirmed"};
  unmeasured.hi.reset();
  unmeasured.pairs = 0;
  begun.hi.reset();
  begun.pairs = 3;
  begun.spread = 0.08;
  counted.series.mode = "insn";
  counted.pairs = 0;
  counted.note = {harness::Reason::unknown, "its instructions differ"};
  negative.hi.reset();
  negative.note = {harness::Reason::unknown, "some values are negative, so there is no ratio"};
  const struct {
    Verdict v;
    const char* said;
  } cases[] = {
      {noisy,
       "neither pass nor fail: it may be 14.0 % slower; its results vary by 8.3 %. Set tolerance = \"13%\" for it"},
      {wild, "its results vary by 122.6 %. Make it repeatable, or leave it out"},
      {jumping, "its results vary by 14.0 %. Set tolerance = \"21%\" for it"},
      {late, "neither pass nor fail: it may be 14.0 % slower; more time would settle it"},
      {refused, "neither pass nor fail: it may be 14.0 % slower; time ran out before it was confirmed"},
      {counted, "neither pass nor fail: it may be 14.0 % slower; its instructions differ"},
      {negative, "neither pass nor fail: it is unsure; some values are negative, so there is no ratio"},
      {unmeasured, "neither pass nor fail: it is unsure; more time would settle it"},
      {begun, "neither pass nor fail: it is unsure; more time would settle it"},
  };
  for (const auto& c : cases) {
    const auto findings = withheld_by(std::vector{verdict("same"), c.v}, false);
    ASSERT_EQ(findings.size(), 1u);
    EXPECT_EQ(findings[0].code, "W160");
    EXPECT_THAT(findings[0].text, HasSubstr(c.said));
    const auto reported = withheld_by(std::vector{verdict("same"), c.v}, false, false);
    EXPECT_THAT(reported.at(0).text, testing::StartsWith("undecided: ")) << "ab passes and fails nothing";
    EXPECT_EQ(withheld_by(std::vector{verdict("slower"), c.v}, false).at(0).text, reported[0].text)
        << "this gate fails";
  }
}

TEST(Exits, AnUnsureIntervalThatReachesTwiceTheTolerance) {
  harness::Verdict v;
  v.series.kind = "time";
  v.verdict = "unsure";
  v.tolerance = 1;
  std::vector<harness::Verdict> session(20);
  for (auto& other : session) other.verdict = "same";
  for (const auto& [hi, exit] : {std::pair(2.9, harness::Exit::ok), {3.1, harness::Exit::no_verdict}}) {
    v.hi = std::log(hi);
    session[0] = v;
    EXPECT_EQ(harness::exits_for(session, false, true).front(), exit) << hi;
  }
}

TEST(Exits, WhereAControlFailedNothingIsSlower) {
  std::vector<harness::Verdict> session(2);
  session[0].verdict = "slower";
  session[1].verdict = "same";
  EXPECT_EQ(harness::exits_for(session, false, true), std::vector{harness::Exit::regression});
  EXPECT_EQ(harness::exits_for(session, false, false), std::vector{harness::Exit::no_verdict});
  session[1].verdict = "failed";
  EXPECT_EQ(harness::exits_for(session, false, false),
            (std::vector{harness::Exit::benchmark, harness::Exit::no_verdict}));
}

}  // namespace
}  // namespace gate
