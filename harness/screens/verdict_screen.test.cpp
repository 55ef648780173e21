// Tests that many rows with the same reason, and notes that differ only in their numbers, are folded into one line.
#include "harness/screens/verdict_screen.h"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdlib>
#include <random>

#include "harness/compare/conclusion.h"
#include "harness/model/notices.h"
#include "harness/screens/verdict_notes.h"
#include "harness/screens/versions_screen.h"
#include "harness/text/allocation_text.h"
#include "harness/text/headline.h"
#include "harness/text/log_detection.h"

namespace screens {
namespace {

using namespace harness;
using ::testing::HasSubstr;
using ::testing::Not;

std::string screen_of(const ComparisonResult& compared, bool explains = false) {
  return screens::as_text(with_conclusion(compared), explains);
}

ComparisonResult passed_gate() {
  ComparisonResult compared;
  compared.session.kind = SessionKind::gate;
  compared.exits = {Exit::ok};
  return compared;
}

std::string text_with(VerdictKind verdict, const std::string& note, int benchmarks) {
  ComparisonResult compared = passed_gate();
  for (int i = 0; i < benchmarks; ++i) {
    Verdict& v = compared.verdicts.emplace_back();
    v.series.benchmark = fmt::format("BM_Wide/{:02}", i);
    v.verdict = verdict;
    v.note = {harness::Reason::unknown, note};
  }
  return screen_of(compared);
}

TEST(VerdictScreen, PrintsBackgroundNotesOnlyIfAskedOrWithoutAVerdict) {
  ComparisonResult compared = passed_gate();
  compared.findings = {notices::takes_turns("BM_Sum", "it has threads"), notices::no_self_check("")};
  EXPECT_THAT(screen_of(compared), Not(HasSubstr("N060")));
  EXPECT_THAT(screen_of(compared), HasSubstr("C503"));
  EXPECT_THAT(screen_of(compared, true), HasSubstr("N060"));
  EXPECT_THAT(as_json(compared), HasSubstr("N060"));
  compared.verdicts.emplace_back().verdict = VerdictKind::unsure;
  EXPECT_THAT(screen_of(compared), Not(HasSubstr("N060")));
  compared.exits = {Exit::no_verdict};
  EXPECT_THAT(screen_of(compared), HasSubstr("N060"));
}

TEST(VerdictScreen, GroupsRowsWithTheSameReason) {
  for (const VerdictKind verdict : {VerdictKind::skipped, VerdictKind::failed, VerdictKind::added}) {
    const std::string text = text_with(verdict, "CPU does not support AVX-512", 53);
    EXPECT_THAT(text, HasSubstr("BM_Wide/00 and 52 more"));
    EXPECT_THAT(text, Not(HasSubstr("BM_Wide/01")));
  }
  EXPECT_THAT(text_with(VerdictKind::skipped, "CPU does not support AVX-512", 3), HasSubstr("BM_Wide/02"));
  EXPECT_THAT(text_with(VerdictKind::missing, "only in base", 53), HasSubstr("BM_Wide/52"));
}

TEST(VerdictScreen, AnIncomparableRowKeepsItsReasonBesideItsAllocations) {
  ComparisonResult compared = passed_gate();
  Verdict& v = compared.verdicts.emplace_back();
  v.series.benchmark = "BM_Find";
  v.verdict = VerdictKind::incomparable;
  v.note = {harness::Reason::unknown, "nobody awaits it"};
  v.allocations = {.base_calls = 100, .head_calls = 10};
  EXPECT_THAT(screen_of(compared), HasSubstr("nobody awaits it; allocations"));
}

TEST(VerdictScreen, FoldsDozensOfUnremarkableRows) {
  for (const int count : {4, 40}) {
    ComparisonResult compared = passed_gate();
    compared.session.id = 1;
    compared.exits = {Exit::no_verdict};
    const auto add = [&](const std::string& name, VerdictKind verdict, double lo, double hi) -> Verdict& {
      Verdict& v = compared.verdicts.emplace_back();
      v.series.benchmark = name;
      v.series.kind = MetricKind::time;
      v.verdict = verdict;
      v.base_median = v.head_median = 1e-6;
      v.lo = lo, v.change = (lo + hi) / 2, v.hi = hi, v.error = 0.01;
      v.pairs = 3;
      return v;
    };
    for (int i = 0; i < count; ++i) {
      add(fmt::format("equal{}", i), VerdictKind::same, -0.01, 0.02);
      add(fmt::format("open{}", i), VerdictKind::unsure, -0.1, 0.2).note = {harness::Reason::unknown,
                                                                            "only 3 of 8 pairs measured"};
    }
    add("steep", VerdictKind::slower, 0.1, 0.2);
    add("remarkable", VerdictKind::same, 0.01, 0.02).note = {harness::Reason::unknown,
                                                             "a real change, but within the tolerance"};
    add("suspicious", VerdictKind::unsure, 0.1, 0.2);
    const std::string text = screen_of(compared);
    for (const char* name : {"steep", "suspicious"}) EXPECT_THAT(text, HasSubstr(name));
    EXPECT_THAT(text, Not(HasSubstr("a real change")));
    EXPECT_THAT(screen_of(compared, true), HasSubstr("a real change"));
    const bool has_rows = count == 4;
    EXPECT_EQ(text.find("equal3") != std::string::npos, has_rows) << text;
    EXPECT_EQ(text.find("open3") != std::string::npos, has_rows) << text;
    EXPECT_EQ(text.find(" 41 benchmarks, within") == std::string::npos, has_rows) << text;
    EXPECT_EQ(text.find("unsure  40 benchmarks, which need more time") == std::string::npos, has_rows) << text;
  }
}

Verdict timed_verdict(const std::string& name, VerdictKind kind, double change, const Note& note = {}) {
  Verdict v;
  v.series.benchmark = name;
  v.verdict = kind;
  v.base_median = v.head_median = 1e-6;
  v.change = change, v.lo = change - 0.01, v.hi = change + 0.01, v.error = 0.01;
  v.pairs = 8;
  v.confirmed = true;
  v.note = note;
  return v;
}

TEST(VerdictScreen, ARowHasOneRemark) {
  ComparisonResult compared = passed_gate();
  const Note edited(Reason::edited_benchmark, "edited in a.py: both ran"),
      accepted(Reason::accepted, "safe; and small");
  compared.verdicts = {
      timed_verdict("a", VerdictKind::slower, 0.3, edited + accepted + Note(Reason::noise, "second")),
      timed_verdict("b", VerdictKind::same, 0.3, {Reason::below_minimum, "below the minimum", "third"})};
  for (const char* shown : {"safe; and small", "below the minimum"}) EXPECT_THAT(screen_of(compared), HasSubstr(shown));
  for (const char* hidden : {"a.py", "second", "third"}) {
    EXPECT_THAT(screen_of(compared), Not(HasSubstr(hidden)));
    EXPECT_THAT(screen_of(compared, true), HasSubstr(hidden));
  }
}

TEST(VerdictScreen, AGateHasFewLinesApartFromItsTableAndNamesWhatItLeavesOut) {
  std::mt19937 random(124);
  for (int round = 0; round < 200; ++round) {
    ComparisonResult compared = passed_gate();
    compared.base.commit = compared.base.key = "a", compared.head.commit = compared.head.key = "b";
    compared.verdicts = {timed_verdict("same", VerdictKind::same, 0)};
    const bool fails = round % 2 == 1;
    if (fails) compared.exits = {Exit::regression};
    for (std::size_t i = fails ? 1 + random() % 9 : 0; i > 0; --i) {
      const std::string name = fmt::format("f{}", i);
      compared.verdicts.push_back(timed_verdict(name, VerdictKind::slower, 0.3));
      compared.verdicts.back().cause = {
          .benchmark = name, .function = name, .line_text = "x", .commit = CauseCommit{"c", "s", 1, 2}};
    }
    for (std::size_t i = random() % 9; i > 0; --i) compared.findings.push_back({fmt::format("W90{}", i), "", "a note"});
    for (std::size_t i = random() % 3; i > 0; --i) compared.coverage_notes.push_back({"N052", "", "uncovered"});
    compared.findings.push_back(notices::policy_edited("", "tolerance"));
    const std::string text = screen_of(compared), after_table = text.substr(text.find("\n\n", text.find("verdict")));
    EXPECT_LE(2 + count_lines(after_table), fails ? 14u : 6u) << text;
    EXPECT_THAT(text, HasSubstr("P402  this change edits"));
    for (const Finding& f : compared.findings) EXPECT_TRUE(text.find(f.code) != text.npos) << text;
  }
}

TEST(VerdictScreen, CountsResultsIfABenchmarkHasSeveral) {
  ComparisonResult compared = passed_gate();
  for (const char* name : {"a", "a", "b", "b"}) compared.verdicts.push_back(timed_verdict(name, VerdictKind::same, 0));
  compared.verdicts[0].unmeasured = Unmeasured::unchanged_code;
  for (const char* part : {"1 of 4 results runs unchanged", "none of 2 benchmarks is slower", "\n4 results: 4 same;"})
    EXPECT_THAT(screen_of(compared), HasSubstr(part));
}

TEST(VerdictScreen, AfterASignalItFoldsOpenRowsAndBlamesNoSelfCheck) {
  ComparisonResult compared = passed_gate();
  compared.findings = {notices::self_check_unfinished("control", "a", 1, 8),
                       notices::self_check_unfinished("control", "b", 1, 8)};
  EXPECT_THAT(screen_of(compared), HasSubstr("C505  control: a"));
  EXPECT_THAT(screen_of(compared), Not(HasSubstr("C505  control: b")));
  compared.exits = {Exit::interrupted};
  for (int i = 0; i < 9; ++i) compared.verdicts.push_back(timed_verdict(std::to_string(i), VerdictKind::unsure, 0));
  for (Verdict& v : compared.verdicts) v.pairs = 2, v.confirmed.reset();
  EXPECT_THAT(screen_of(compared), HasSubstr("9 benchmarks, which need more time"));
  EXPECT_THAT(screen_of(compared), Not(HasSubstr("C505")));
}

TEST(VerdictScreen, MergesNotesThatApplyToManyBenchmarks) {
  ComparisonResult compared = passed_gate();
  for (std::size_t i = 0; i < 9; ++i) {
    const std::string name = fmt::format("b{}", i), why = fmt::format("the host took {} % of the core's time", 20 + i);
    compared.findings.push_back(notices::disturbed(name, i, 8, why, 2));
    compared.findings.push_back(notices::slower_than_release(name, "+12 %", "v1", "native", 8));
  }
  EXPECT_THAT(screen_of(compared), HasSubstr("P406  b8"));
  const std::string text = screen_of(compared, true);
  EXPECT_THAT(text, HasSubstr("W121  b0 (and 8 more like it): 0 of 8 pairs were disturbed"));
  EXPECT_THAT(text, Not(HasSubstr("W121  b1")));
  EXPECT_THAT(text, HasSubstr("P406  b8")) << "a slowdown is no remark";
  EXPECT_EQ(as_page(compared).findings.size(), 1u + 9) << "nor does a comment repeat it";
  const std::string versions = versions_as_text(std::vector{compared, compared}, {"one", "other"});
  EXPECT_THAT(versions, HasSubstr("one: W121  b0 (and 8 more like it)"));
  EXPECT_THAT(versions, Not(HasSubstr("W121  b1")));
}

TEST(VerdictScreen, HasOneEntryForFailuresThatDifferOnlyInNamesAndNumbers) {
  ComparisonResult compared = passed_gate();
  compared.exits = {Exit::benchmark, Exit::incomparable};
  for (int i = 0; i < 43; ++i) {
    Verdict& v = compared.verdicts.emplace_back();
    v.series.benchmark = fmt::format("test_parse[case{:02}]", i);
    v.verdict = VerdictKind::failed;
    v.note = {harness::Reason::unknown,
              fmt::format("head: it ended with exit code {}: no file case{:02}.txt at 0x7f{}", i < 42 ? 1 : 2, i, i)};
  }
  for (const std::string& text : {screen_of(compared), markdown(as_page(compared), 60000)}) {
    const std::string shown = text.substr(0, text.find("All 43 results"));
    EXPECT_THAT(shown, HasSubstr(" and 41 more"));
    EXPECT_THAT(shown, Not(HasSubstr("case01")));
    EXPECT_THAT(shown, HasSubstr("exit code 2"));
    EXPECT_THAT(text, HasSubstr("; exit 5\n"));
  }
}

TEST(VerdictScreen, InALogFoldsSameRowsAndDoesNotWrapTheOthers) {
  if (!is_output_a_log() || std::getenv("COLUMNS") != nullptr) GTEST_SKIP() << "the output has a width";
  ComparisonResult compared = passed_gate();
  const std::string long_name(70, 'x');
  for (int i = 0; i < 7; ++i) {
    Verdict& v = compared.verdicts.emplace_back();
    v.series.benchmark = long_name + std::to_string(i);
    v.series.kind = MetricKind::time;
    v.verdict = i == 0 ? VerdictKind::slower : VerdictKind::same;
    v.base_median = v.head_median = 1e-6;
    v.change = 0;
  }
  EXPECT_THAT(screen_of(compared), HasSubstr(long_name + "0  native    1.000 "));
  EXPECT_THAT(screen_of(compared), HasSubstr("same    6 benchmarks, within their tolerance"));
}

TEST(VerdictScreen, CountsUnsureBenchmarksWhetherOrNotTheyBlock) {
  std::vector<Verdict> verdicts(28);
  for (std::size_t i = 0; i < verdicts.size(); ++i) {
    verdicts[i].series.benchmark = std::to_string(i);
    verdicts[i].verdict = VerdictKind::unsure;
    verdicts[i].withholds = i > 0;
  }
  EXPECT_EQ(reason(Result::unsure, verdicts, {}), "all 28 benchmarks are unsure");
}

}  // namespace
}  // namespace screens
