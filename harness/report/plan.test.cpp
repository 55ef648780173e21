// Tests the top of a report: the answers, and the charts that a project declares.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>

#include "harness/report/chart_axis.h"
#include "harness/report/facts.h"
#include "harness/report/plain_summary.h"
#include "harness/report/target_text.h"
#include "harness/support/temporary.h"
#include "harness/text/file_writer.h"

namespace page {
namespace {

using namespace harness;
using ::testing::ElementsAre;
using ::testing::HasSubstr;

constexpr const char* chart_against_eigen = R"(
[[chart]]
category = "Kernels"
title = "Against Eigen"
question = "Ahead of Eigen?"
versus = "impl=eigen"
rows = [{title = "dot product", benchmark = "dot", bound = "impl=copy"}, {benchmark = "sum"}, {benchmark = "max"}]
)";

class PlanPage : public ::testing::Test {
 protected:
  PlanPage() {
    std::filesystem::create_directory(folder_.path + "/baselines");
    begin_run("a");
  }
  void begin_run(const std::string& commit) {
    if (session_ != 0) store_->end(session_, SessionState::done);
    session_ =
        store_->begin({.uuid = commit,
                       .kind = SessionKind::run,
                       .state = SessionState::running,
                       .parent = {},
                       .machine = {"print", "a machine", R"({"cores": 2})"},
                       .started_ns = session_ + 1,
                       .ended_ns = {},
                       .base = {},
                       .head = Build{.key = commit, .label = commit, .commit = commit, .commit_time_s = session_},
                       .tool = "test"});
  }
  void measure(const std::string& benchmark, const std::string& impl, double seconds,
               const std::string& lane = "native/avx2", int processes = 6) {
    for (int i = 0; i < processes; ++i) {
      Launch launch;
      launch.round = i;
      launch.pairing = pairing_;
      if (is_apart_) set_aside(launch, Aside::apart, "half of a ratio");
      launch.impl = impl;
      launch.lane = lane;
      launch.benchmarks = {benchmark};
      launch.samples = {{{.benchmark = benchmark, .impl = impl, .lane = lane, .machine_class = "a machine"},
                         1,
                         {seconds * (1 + drift_ * i)}}};
      store_->add(session_, std::vector<Launch>{launch});
    }
  }
  void measure_ratio(const std::string& benchmark, double times, int processes = 6) {
    measure(benchmark, "own", 1e-6, "native/avx2", processes);
    measure(benchmark, "eigen", times * 1e-6, "native/avx2", processes);
  }
  json report(const std::string& charts, const std::string& targets = "") {
    if (!charts.empty()) write_file(folder_.path + "/baselines/charts.toml", charts);
    if (!targets.empty()) write_file(folder_.path + "/baselines/targets.toml", targets);
    store_->end(session_, SessionState::done);
    return facts(*store_, {.project = folder_.path});
  }

  const TemporaryFolder folder_;
  std::unique_ptr<Store> store_ = open_sqlite(folder_.path + "/store.db", Access::write);
  std::int64_t session_ = 0;
  Pairing pairing_ = Pairing::solo;
  bool is_apart_ = false;
  double drift_ = 1e-5;  // from one process to the next
};

TEST_F(PlanPage, TheLimitOfATimeIsTheBoundsOwnTime) {
  measure("product", "own", 80e-3);
  pairing_ = Pairing::alternate;
  measure("product", "peak", 54e-3);
  is_apart_ = true;
  measure("product", "own", 120e-3);  // Next to other work, ours is slower, and the bound isn't.
  const json page =
      report(R"(chart = [{title = "a", bound = "impl=peak", rows = [{benchmark = "product"}]}])",
             R"(target = [{id = "a", title = "a", target = "< 50 ms", benchmark = "product", bound = "impl=peak"}])");
  EXPECT_THAT(page.dump(), HasSubstr("this machine allows 54.00 ms at best"));
  EXPECT_THAT(page.dump(), HasSubstr("this machine allows 54.00 ms, as"));
}

TEST_F(PlanPage, DrawsALimitAndATargetAsMarksOnTheBar) {
  measure_ratio("dot", 2);
  measure("dot", "copy", 0.5e-6);
  const json page = report(chart_against_eigen, R"(target = [
    {id = "a", title = "a", tier = 2, target = ">= 8x", benchmark = "*", versus = "impl=eigen"},
    {id = "b", title = "b", tier = 1, target = ">= 6x", benchmark = "*", versus = "impl=eigen"},
    {id = "c", title = "c", tier = 1, target = "< 1 ms", benchmark = "dot"}])");
  const json& rows = page["charts"][0]["rows"];
  ASSERT_EQ(rows.size(), 3u);
  EXPECT_EQ(rows[0]["name"], "dot product");
  ASSERT_EQ(rows[0]["bars"].size(), 1u);
  EXPECT_EQ(rows[0]["bars"][0]["text"], "2.00×");
  EXPECT_EQ(rows[0]["bars"][0]["marks"], json::parse(R"([
    {"kind": "limit", "value": 4, "text": "this machine allows 4.00×, as impl=copy shows"},
    {"kind": "target", "value": 6, "text": "target >= 6x"}])"));
  EXPECT_EQ(rows[1], json::parse(R"({"name": "sum", "bars": []})"));
}

TEST_F(PlanPage, GivesBytesInTheUnitOfTheirTargetAndLinksNoMemoryToAChartOfTimes) {
  Launch launch;
  launch.lane = "native/avx2";
  launch.benchmarks = {"start"};
  launch.peak_rss_bytes = 1 << 26;
  Series bytes{.benchmark = "start", .metric = "memory", .unit = "B", .kind = MetricKind::bytes};
  bytes.lane = launch.lane;
  bytes.machine_class = "a machine";
  launch.samples = {{bytes, 1, {47.6e6}}};
  store_->add(session_, std::vector{launch});
  const json page = report(R"(chart = [{title = "Start", rows = [{benchmark = "start"}]}])",
                           R"(target = [{id = "a", title = "a", target = "< 32 MB", benchmark = "start"}])");
  EXPECT_EQ(page["charts"][0]["rows"][0]["bars"][0]["text"], "45.39 MiB = 47.6 MB");
  const json& peak = page["tables"].back()["rows"].back();
  EXPECT_EQ((json{peak[0], peak[2]}), json::array({"start", "peak memory of its process"}));
}

TEST_F(PlanPage, AnswersAQuestionFromTheRatiosOfAllRows) {
  const auto answer = [&] { return report(chart_against_eigen)["answers"][0]; };
  measure_ratio("dot", 2);
  EXPECT_EQ(answer()["answer"], "Unsure") << "two of three rows are missing";
  begin_run("b");
  measure_ratio("sum", 2);
  EXPECT_EQ(answer()["answer"], "Mostly");
  begin_run("c");
  measure_ratio("max", 1.02);
  EXPECT_EQ(answer()["answer"], "Yes");
  EXPECT_EQ(answer()["text"], "1.60× as fast (geometric mean): 2 ahead, 1 level; 2 from an earlier run");
  begin_run("d");
  measure_ratio("sum", 0.5);
  EXPECT_EQ(answer()["answer"], "Partly");
  begin_run("e");
  measure_ratio("max", 0.5);
  EXPECT_EQ(answer()["answer"], "No");
  begin_run("f");
  for (const char* benchmark : {"dot", "sum", "max"}) measure_ratio(benchmark, 2, 1);
  EXPECT_EQ(answer()["answer"], "Unsure") << "one process has no interval";
}

TEST_F(PlanPage, ShowsOnePlatformOfEachFamilyAndMarksValuesOfEarlierRuns) {
  measure("dot", "own", 3e-6, "chromium/simd");
  begin_run("b");
  measure("dot", "own", 2e-6, "node/simd");
  measure("dot", "own", 9e-6, "native/avx2");
  for (const char* benchmark : {"dot", "sum"}) measure(benchmark, "own", 1e-6, "native/avx512");
  const json page = report(R"(chart = [{title = "Time", rows = [{benchmark = "dot"}]}])");
  std::vector<std::pair<std::string, bool>> bars;
  for (const json& bar : page["charts"][0]["rows"][0]["bars"]) bars.emplace_back(bar["platform"], bar["old"]);
  using ::testing::Pair;
  EXPECT_THAT(bars, ElementsAre(Pair("native/avx512", false), Pair("node/simd", false), Pair("chromium/simd", true)));
  EXPECT_FALSE(page.contains("answers"));
}

TEST_F(PlanPage, PlotsLinesOverAParameterAndAnswersFromATarget) {
  for (const int agents : {1, 5, 50}) measure("swarm/agents=" + std::to_string(agents), "own", 1e-3 * agents);
  const json page = report(
      R"(chart = [{title = "Time", across = "agents", question = "Scales?", answered_by = "fifty", rows = [{benchmark = "swarm/agents=*"}]}])",
      R"(target = [{id = "fifty", title = "50 agents", target = "< 10 ms", benchmark = "swarm/agents=50"}])");
  std::vector<double> positions;
  for (const json& point : page["charts"][0]["lines"][0]["points"]) positions.push_back(point["x"]);
  EXPECT_THAT(positions, ElementsAre(1, 5, 50));
  EXPECT_EQ(page["answers"][0]["answer"], "No");
  EXPECT_EQ(page["answers"][0]["text"], "50 agents: 50.00 ms, target < 10 ms");
  EXPECT_THAT(as_markdown(page), HasSubstr("**No** (50 agents: 50.00 ms"));
}

TEST_F(PlanPage, GivesTheIntervalOfAnUnsureAnswer) {
  drift_ = 0.02;
  measure("swarm/agents=50", "own", 9.5e-3);
  const json answer = report(
      R"(chart = [{title = "Time", question = "Scales?", answered_by = "fifty", rows = [{benchmark = "swarm/*"}]}])",
      R"(target = [{id = "fifty", title = "50 agents", target = "< 10 ms", benchmark = "swarm/agents=50"}])")["answers"]
                                                                                                             [0];
  EXPECT_EQ(answer["answer"], "Unsure");
  EXPECT_THAT(answer["text"].get<std::string>(), testing::MatchesRegex("50 agents: 9[.0-9]+ ms to 10[.0-9]+ ms, .*"));
}

TEST_F(PlanPage, NamesMissedMustHavesAndCountsEachTargetOnce) {
  measure("dot", "own", 5e-6);
  const json page = report("", R"(target = [
    {id = "a", title = "a", tier = 1, target = "< 4 us", benchmark = "dot", group = "execution", bound = "memory is slow"},
    {id = "b", title = "b", tier = 1, target = "< 4 us", benchmark = "dot"},
    {id = "c", title = "c", tier = 1, target = "< 4 us", benchmark = "sum"},
    {id = "d", title = "d", target = "< 9 us", benchmark = "dot", caveat = "one size"},
    {id = "e", title = "e", target = "< 9 us", benchmark = "dot"}])");
  EXPECT_EQ(page["answers"][0]["answer"], "1 missed");
  EXPECT_EQ(page["answers"][0]["text"], "1 not measured");
  EXPECT_EQ(page["targets"]["list"][0]["cause"], "memory is slow");
  EXPECT_EQ(page["targets"]["list"][1]["cause"], "no known limit explains it; the place to improve is dot native/avx2");
  EXPECT_EQ(page["targets"]["list"][1]["repeats"], true);
  EXPECT_EQ(page["targets"]["text"], "1 of 2 targets are met");
  EXPECT_EQ(page["targets"]["list"][3]["note"], "one size");
  EXPECT_FALSE(page.contains("charts"));
}

TEST_F(PlanPage, NamesTheBestLineOnlyWhereIntervalsAreApart) {
  for (const int n : {1, 5, 50}) {
    measure("ring/n=" + std::to_string(n), "own", 1e-3);
    measure("star/n=" + std::to_string(n), "own", n * 1e-3);
  }
  const json page = report(R"(chart = [{title = "Time", across = "n", names_best = true, rows = [
    {title = "ring", benchmark = "ring/n=*"}, {title = "star", benchmark = "star/n=*"}]}])");
  EXPECT_EQ(page["charts"][0]["best"],
            "Best: ring at n = 5, 50. In runs side by side, the lead over the worst is up to 50.00×; the points are "
            "medians, so their ratio can differ. At n = 1, no line is clearly ahead: they differ by at most 1 %");
  EXPECT_EQ(page["charts"][0]["axis"]["log"], true);
  EXPECT_EQ(page["charts"][0]["lines"][0]["points"][0]["interval"].size(), 2U);
}

TEST_F(PlanPage, ComparesLinesByTheirRatiosInEachRound) {
  pairing_ = Pairing::alternate;
  drift_ = 0.3;
  measure("ring/n=5", "own", 1e-3);
  measure("star/n=5", "own", 1.1e-3);
  const json page = report(R"(chart = [{title = "Time", across = "n", names_best = true, rows = [
    {title = "ring", benchmark = "ring/n=*"}, {title = "star", benchmark = "star/n=*"}]}])");
  EXPECT_EQ(page["charts"][0]["best"],
            "Best: ring at n = 5. In runs side by side, the lead over the worst is up to 1.10×; the points are "
            "medians, so their ratio can differ");
}

TEST_F(PlanPage, JudgesThePreferredPlatformAndCountsItsCases) {
  measure("dot/n=64", "own", 1e-6, "node/relaxed");
  measure("dot/n=1000", "own", 3e-6, "node/relaxed");
  for (const char* name : {"dot/n=64", "sum"}) measure(name, "own", 9e-6, "node/simd");
  const json page =
      report(R"(chart = [{title = "Time", lane = "*/relaxed", rows = [{title = "dot", benchmark = "dot/n=*"}]}])",
             R"(target = [
    {id = "a", title = "a", target = "< 2 us", benchmark = "dot/*", lane = "node/relaxed or node/simd"},
    {id = "b", title = "b", target = "< 2 us", benchmark = "sum", lane = "node/relaxed or node/simd"}])");
  EXPECT_EQ(page["targets"]["list"][0]["cases"], "1 of 2 cases met, 1 missed");
  EXPECT_EQ(page["targets"]["list"][1]["benchmark"], "sum node/simd");
  EXPECT_EQ(page["charts"][0]["rows"][0]["name"], "dot, 64");
}

TEST_F(PlanPage, GroupsMissedTargetsByWhatItWouldTake) {
  measure("sum", "own", 1e-6, "native/avx2", 1);
  measure_ratio("dot", 2);
  measure("dot", "copy", 0.5e-6);
  const json page = report("", R"(target = [
    {id = "a", title = "a", tier = 2, target = "< 100 ns", benchmark = "dot", bound = "impl=copy"},
    {id = "b", title = "b", tier = 2, target = "< 200 ns", benchmark = "dot", bound = "slow", limited_by = "memory"},
    {id = "c", title = "c", tier = 3, target = "< 800 ns", benchmark = "dot", bound = "impl=copy"},
    {id = "d", title = "d", tier = 2, target = "< 900 ns", benchmark = "dot", bound = "nobody tuned it"},
    {id = "e", title = "e", tier = 2, target = "> 3x", benchmark = "dot", versus = "impl=eigen", contradicts = "a"},
    {id = "f", title = "f", target = "< 300 ns", benchmark = "dot", cores = 4},
    {id = "g", title = "g", target = "< 1 us", benchmark = "sum"}])");
  EXPECT_EQ(page["targets"]["groups"], json::parse(R"([
    {"name": "can be improved", "targets": [2, 3]}, {"name": "at this machine's limit", "targets": [0, 1]},
    {"name": "needs more cores or time", "targets": [5, 6]}, {"name": "contradicts another target", "targets": [4]}])"));
}

TEST_F(PlanPage, WarnsAboutAnInvalidChartAndShowsTheRest) {
  measure_ratio("dot", 2);
  const auto warning = [&](const std::string& keys) {
    const json page = report("[[chart]]\ntitle = \"A\"\n" + keys);
    EXPECT_EQ(page["title"], "1 benchmark measured");
    return page.contains("notes") ? page["notes"][0]["text"].get<std::string>() : "";
  };
  EXPECT_EQ(warning(R"(rows = [{benchmark = "dot"}])"), "");
  EXPECT_THAT(warning(R"(rows = [{benchmrak = "dot"}])"), HasSubstr("baselines/charts.toml:3:10: unknown key"));
  EXPECT_THAT(warning(""), HasSubstr("needs a title and rows"));
  EXPECT_THAT(warning(R"(rows = [{benchmark = "dot", versus = "eigen"}])"), HasSubstr("what to compare with"));
  EXPECT_THAT(warning(R"(rows = [{benchmark = "dot", versus = "impl=eigen"}, {benchmark = "dot"}])"),
              HasSubstr("either all rows"));
  EXPECT_THAT(warning("across = \"n\"\nrows = [{benchmark = \"dot\"}]"), HasSubstr("needs /n=*"));
  EXPECT_THAT(warning("question = \"?\"\nrows = [{benchmark = \"dot\"}]"), HasSubstr("a question needs"));
  EXPECT_THAT(warning("question = \"?\"\nanswered_by = \"x\"\nrows = [{benchmark = \"dot\"}]"),
              HasSubstr("no target has the id 'x'"));
}

TEST_F(PlanPage, JudgesEachMustHaveOnEachOfItsPlatforms) {
  for (const char* name : {"both", "half", "product"}) measure(name, "own", 1e-6);
  for (const char* name : {"both", "npm"}) measure(name, "own", 9e-6, "node/simd");
  const json table = report("", R"(target = [
    {id = "a", title = "a", tier = 1, target = "< 5 us", benchmark = "both", lane = "native/*, node/*"},
    {id = "b", title = "b", tier = 1, target = "< 5 us", benchmark = "half", lane = "native/*, node/*"},
    {id = "c", title = "c", tier = 1, target = "< 5 us", benchmark = "product", lane = "native/*", strategy = ["S1"]},
    {id = "d", title = "d", tier = 1, target = "< 5 us", benchmark = "npm", lane = "node/*", strategy = ["S1"]},
    {id = "e", title = "e", tier = 1, target = "< 1 ms", benchmark = "npm", lane = "node/*"},
    {id = "f", title = "f", tier = 1, target = "< 1 ms", missing = "a day"}])")["targets"]["must_haves"];
  std::vector<std::string> rows;
  for (const json& row : table["rows"]) {
    rows.emplace_back();
    for (const json& cell : row["cells"])
      rows.back() += (cell.is_null() ? "-" : cell["status"].get<std::string>()) + " ";
  }
  EXPECT_EQ(table["platforms"], json::array({"native", "node"}));
  EXPECT_THAT(rows, ElementsAre("met missed ", "met unmeasured ", "met - ", "- missed ", "- met ", "- - "));
}

TEST(TargetText, SaysLimitsInWords) {
  const auto said = [](const std::string& text) { return limit_text(budget::parse_target(text, "target")); };
  EXPECT_EQ(said("< 50 ms"), "under 50 ms");
  EXPECT_EQ(said(">= 6x"), "at least 6×");
  EXPECT_EQ(said("70..85 %"), "70 to 85 %");
  EXPECT_EQ(said(">= 99.9 %"), "at least 99.9 %");
  EXPECT_EQ(said("<= 0 pieces"), "none");
  EXPECT_EQ(said("<=2.5"), "at most 2.5");
  EXPECT_EQ(said("> 1e3 1/s "), "over 1000 1/s");
}

TEST(TargetText, GivesResultsInTheUnitOfTheLimit) {
  const budget::Target target = budget::parse_target("< 32 MB", "target");
  EXPECT_EQ(in_unit_of_limit(30.83 * 1048576, "B", target), "32.3 MB");
  EXPECT_EQ(in_unit_of_limit(31.996e6, "B", target), "31.996 MB") << "32 MB would look like a miss";
  EXPECT_EQ(in_unit_of_limit(0.002, "GB", target), "2 MB") << "a suite's own unit";
  BudgetResult result;
  result.unit = "B";
  EXPECT_EQ(result_summary(target, result), "");
  result.status = TargetStatus::unsure;
  result.value = 31e6;
  EXPECT_EQ(result_summary(target, result), "31 MB, from too few processes");
  result.lo = 28e6, result.hi = 120e6;
  EXPECT_EQ(result_summary(target, result), "28 to 120 MB");
  result.cases = {{TargetStatus::met, 2}, {TargetStatus::unsure, 1}};
  EXPECT_EQ(result_summary(target, result), "28 to 120 MB at worst; 2 of 3 cases met");
  result.doubt = "b failed";
  EXPECT_EQ(result_summary(target, result), "31 MB, but a case failed or wasn't measured");
}

TEST_F(PlanPage, NamesFailedBenchmarksWithOrWithoutAHistory) {
  measure("works", "own", 1e-6);
  EXPECT_FALSE(report("").contains("failed"));
  begin_run("b");
  measure("works", "own", 1e-6);
  Launch launch;
  launch.lane = "node/simd";
  launch.benchmarks = {"crashes"};
  launch.failure = "killed by signal 11";
  store_->add(session_, std::vector{launch, launch});
  EXPECT_EQ(report("")["failed"], "`crashes` (node/simd)");
}

TEST_F(PlanPage, OmitsChartsIfNoneOfTheirBenchmarksWasMeasured) {
  measure("parse", "own", 1e-6);
  const json page = report(chart_against_eigen);
  EXPECT_FALSE(page.contains("charts") || page.contains("answers"));
}

std::vector<std::string> axis_texts(const std::vector<double>& values, const std::string& unit) {
  const json axis = chart_axis(values, unit, LogScale::if_needed);
  std::vector<std::string> texts;
  for (const json& tick : axis["ticks"]) texts.push_back(tick[1]);
  return texts;
}

TEST(ChartAxis, HasRoundTicksInTheUnitThatIsShown) {
  EXPECT_THAT(axis_texts({0.8, 3}, "x"), ElementsAre("0.7×", "1×", "2×", "3×"));
  EXPECT_THAT(axis_texts({1, 2.1}, "x"), ElementsAre("1×", "2×", "3×")) << "the last tick is beyond the values";
  EXPECT_THAT(axis_texts({2, 150}, "x"), ElementsAre("1×", "10×", "200×"));
  EXPECT_THAT(axis_texts({0.7, 0.97}, "share"), ElementsAre("0", "25 %", "50 %", "75 %", "100 %"));
  EXPECT_THAT(axis_texts({1e6, 3e6}, "B"), ElementsAre("0", "1 MiB", "2 MiB", "3 MiB"));
  EXPECT_THAT(axis_texts({5e-8, 0.9}, "s"), ElementsAre("1 µs", "1 ms", "1 s"));
  EXPECT_THAT(axis_texts({-3, 4}, "1"), ElementsAre("-4", "-2", "0", "2", "4"));
  EXPECT_THAT(axis_texts({0}, "1"), ElementsAre("0", "0.25"));
}

}  // namespace
}  // namespace page
