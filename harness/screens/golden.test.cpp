// Compares each screen with its file in golden/. UPDATE_GOLDEN=1 rewrites the files.
#include <gtest/gtest.h>

#include <cmath>
#include <cstdlib>
#include <map>
#include <regex>

#include "harness/compare/conclusion.h"
#include "harness/gate/unsure.h"
#include "harness/model/notices.h"
#include "harness/runs/session_details.h"
#include "harness/screens/bisect_screen.h"
#include "harness/screens/interim_results.h"
#include "harness/screens/profile_screen.h"
#include "harness/screens/run_screen.h"
#include "harness/screens/verdict_screen.h"
#include "harness/screens/versions_screen.h"
#include "harness/support/whole_file.h"
#include "harness/text/cause_finding.h"
#include "harness/text/file_writer.h"

namespace screens {
namespace {

using namespace harness;

// Hides the terminal and the locale of whoever runs the tests.
class GoldenScreen : public ::testing::Test {
 protected:
  GoldenScreen() {
    for (const auto& [name, value] :
         {std::pair("COLUMNS", "120"), std::pair("LC_ALL", "C.UTF-8"), std::pair("CI", "")}) {
      const char* old = std::getenv(name);
      saved_[name] = old != nullptr ? std::optional<std::string>(old) : std::nullopt;
      setenv(name, value, 1);
    }
    unsetenv("CI");
  }
  ~GoldenScreen() override {
    for (const auto& [name, value] : saved_) value ? setenv(name.c_str(), value->c_str(), 1) : unsetenv(name.c_str());
  }

  static void expect_screen(const std::string& name, const std::function<std::string()>& draw) {
    ::testing::internal::CaptureStdout();
    const std::string text = std::regex_replace(draw(), std::regex("\x1b\\[[0-9;]*m|- tool: .*\n"), "");
    ::testing::internal::GetCapturedStdout();
    const std::string file = SWARMPERF_SOURCES "/harness/screens/golden/" + name + ".txt";
    if (std::getenv("UPDATE_GOLDEN") != nullptr) write_file(file, text);
    EXPECT_EQ(whole_file(file).value_or(""), text) << "if that's intended, run the test with UPDATE_GOLDEN=1";
  }

  static Verdict unmeasured_row(const std::string& name, VerdictKind kind) {
    Verdict v;
    v.series = {.benchmark = name, .lane = "native"};
    v.verdict = kind;
    v.tolerance = 0.05;
    if (kind == VerdictKind::same) v.unmeasured = Unmeasured::unchanged_code;
    return v;
  }

  static Verdict measured_row(const std::string& name, VerdictKind kind, double ratio, double half_width = 0.01) {
    Verdict v = unmeasured_row(name, VerdictKind::unsure);
    v.verdict = kind;
    v.base_median = 2e-6, v.head_median = 2e-6 * ratio;
    v.change = std::log(ratio), v.lo = *v.change - half_width, v.hi = *v.change + half_width, v.error = 0.01;
    v.pairs = 8;
    v.pairing = Pairing::twin;
    v.withholds = kind == VerdictKind::unsure;
    if (kind == VerdictKind::slower) v.confirmed = true;
    return v;
  }

  static ComparisonResult gate_with(Exit exit, std::vector<Verdict> verdicts) {
    ComparisonResult result;
    result.session.id = 7;
    result.session.details = with_blocking_details("{}", {.allows_accept = true});
    result.session.kind = SessionKind::gate;
    result.session.machine.machine_class = "a machine";
    result.base.key = result.base.label = result.base.commit = std::string(40, 'a');
    result.head.key = result.head.label = result.head.commit = std::string(40, 'b');
    result.verdicts = std::move(verdicts);
    result.verdicts.push_back(unmeasured_row("BM_Unchanged", VerdictKind::same));
    result.findings = {notices::takes_turns("BM_Parse", "it has threads")};
    result.doubts = gate::advice_for_unsure(result.verdicts, gate::withholding(result.verdicts, false), true);
    result.findings.insert(result.findings.end(), result.doubts.begin(), result.doubts.end());
    result.exits = {exit};
    return with_conclusion(result);
  }

  // Returns eight processes of each side, with a profile in which only `lex` differs.
  static std::vector<Launch> launches_for(const std::vector<Side>& sides) {
    std::vector<Launch> launches;
    for (int round = 0; round < 8; ++round) {
      for (const Side side : sides) {
        Launch& launch = launches.emplace_back();
        launch.side = side, launch.round = round, launch.lane = "native", launch.benchmarks = {"BM_Parse"};
        const double lex_s = (side == Side::head ? 2e-6 : 1e-6) * (1 + 0.002 * round);
        const Sample total = {{.benchmark = "BM_Parse", .lane = "native"}, 100, {lex_s + 1e-6}};
        launch.samples = {total};
        for (const auto& [function, seconds] : {std::pair("lex", lex_s), std::pair("parse", 1e-6)}) {
          Sample& part = launch.samples.emplace_back(total);
          part.series.metric = std::string(own_time) + function;
          part.series.primary = false;
          part.values = {seconds};
        }
      }
    }
    return launches;
  }

  const Verdict same_ = measured_row("BM_Parse", VerdictKind::same, 1.004);
  const Verdict slower_ = measured_row("BM_Parse", VerdictKind::slower, 1.5);

 private:
  std::map<std::string, std::optional<std::string>> saved_;
};

TEST_F(GoldenScreen, PassingGate) {
  expect_screen("gate_pass", [&] { return as_text(gate_with(Exit::ok, {same_})); });
  expect_screen("gate_explain", [&] { return as_text(gate_with(Exit::ok, {same_}), true); });
}

TEST_F(GoldenScreen, FailingGate) {
  std::vector verdicts = {slower_, measured_row("BM_Lex", VerdictKind::slower, 1.3)};
  for (int i = 0; i < 6; ++i) verdicts.push_back(measured_row("BM_Write/" + std::to_string(i), VerdictKind::same, 1));
  ComparisonResult result = gate_with(Exit::regression, verdicts);
  for (const char* benchmark : {"BM_Parse", "BM_Lex"}) {
    set_cause(result.verdicts, Cause{.benchmark = benchmark,
                                     .lane = "native",
                                     .function = "lex",
                                     .file = "lex.cpp",
                                     .share = 0.9,
                                     .line = 14,
                                     .line_text = "tokens.push_back(token);",
                                     .commit = CauseCommit{std::string(40, 'c'), "Copy tokens", 2, 3}});
  }
  expect_screen("gate_fail", [&] { return as_text(result); });
  expect_screen("comment", [&] { return markdown(as_page(result), 60000); });
}

TEST_F(GoldenScreen, AFailingGateKeepsNotesThatDontChangeItsVerdictForExplain) {
  ComparisonResult result =
      gate_with(Exit::regression, {slower_, measured_row("BM_Lex", VerdictKind::unsure, 1.08, 0.1)});
  result.exits.push_back(Exit::no_verdict);
  result.findings.push_back({.code = "N131", .subject = "BM_Parse", .text = "a note"});
  EXPECT_NE(as_text(result).find("BM_Lex"), std::string::npos);
  for (const char* part : {"W160", "N131", "--budget"}) {
    EXPECT_EQ(as_text(result).find(part), std::string::npos) << part;
    EXPECT_NE(as_text(result, true).find(part), std::string::npos) << part;
  }
}

TEST_F(GoldenScreen, GatesThatCantJudge) {
  const Verdict unsure = measured_row("BM_Parse", VerdictKind::unsure, 1.08, 0.1);
  expect_screen("gate_no_verdict", [&] { return as_text(gate_with(Exit::no_verdict, {unsure})); });
  const std::vector renamed = {unmeasured_row("BM_Old", VerdictKind::missing),
                               unmeasured_row("BM_New", VerdictKind::added)};
  expect_screen("gate_not_comparable", [&] { return as_text(gate_with(Exit::incomparable, renamed)); });
}

TEST_F(GoldenScreen, SeveralVersions) {
  const std::vector results = {gate_with(Exit::ok, {same_}), gate_with(Exit::regression, {slower_})};
  expect_screen("versions", [&] { return versions_as_text(results, {"v2", "v3"}); });
}

TEST_F(GoldenScreen, Bisection) {
  const std::string first(40, 'a'), second(40, 'b'), third(40, 'c');
  Bisected result;
  result.good = "v1", result.bad = "main", result.good_commit = first;
  result.line = {{second, first, "", "the author", "2026-01-01", "Add a note"},
                 {third, second, "", "the author", "2026-01-02", "Copy tokens"}};
  result.ends.verdict = slower_;
  result.steps.emplace_back().verdict = same_;
  result.first = result.last = 1;
  result.exit = Exit::ok;
  expect_screen("bisect", [&] { return as_text(result); });
}

TEST_F(GoldenScreen, StoredLaunches) {
  ProfileResult profiled;
  profiled.session.base = gate_with(Exit::ok, {}).base, profiled.session.head = gate_with(Exit::ok, {}).head;
  profiled.benchmark = "BM_Parse", profiled.lane = "native", profiled.samples = 4000;
  profiled.launches = launches_for({Side::base, Side::head});
  expect_screen("profile", [&] { return as_text(profiled); });
  expect_screen("watch", [&] { return interim_table(interim_results(profiled.launches, 0.05)); });
  const RunResult run = {profiled.session, summarise(launches_for({Side::solo})), {}, {}};
  expect_screen("run", [&] { return run_text(run, {}, false); });
}

}  // namespace
}  // namespace screens
