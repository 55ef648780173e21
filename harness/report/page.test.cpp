#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cmath>
#include <filesystem>
#include <limits>

#include "harness/report/facts.h"
#include "harness/report/fixed_point.h"
#include "harness/report/folder_index.h"
#include "harness/report/html.h"
#include "harness/report/plain_summary.h"
#include "harness/report/sections.h"
#include "harness/support/error.h"
#include "harness/support/temporary.h"
#include "harness/text/file_writer.h"
#include "harness/trend/summary_text.h"

namespace page {
namespace {

using namespace harness;
using ::testing::Each;
using ::testing::HasSubstr;
using ::testing::IsSupersetOf;
using ::testing::Not;
using ::testing::StartsWith;

constexpr std::int64_t day_s = 86400, start_s = 1'793'491'200;  // 1 Nov 2026

// Provides a store for runs and comparisons of one benchmark, a day apart.
class Page : public ::testing::Test {
 protected:
  Build build(int number) const {
    const std::string hash = fmt::format("{:010x}{:030x}", number + 0xa000000000, number);
    const json details = {{"subject", fmt::format("Change {}", number)}, {"author", "Ann"}};
    return {.key = hash,
            .label = hash,
            .commit = hash,
            .commit_time_s = start_s + number * day_s,
            .details = details.dump()};
  }
  Session session(SessionKind kind, int number, const std::string& machine) const {
    return {.uuid = fmt::format("{:08x}-{}", number, text_of(kind)),
            .kind = kind,
            .state = SessionState::running,
            .parent = {},
            .machine = {"print of " + machine, machine, "{}"},
            .started_ns = (start_s + number * day_s) * 1'000'000'000,
            .ended_ns = {},
            .base = {},
            .head = build(number),
            .tool = "test"};
  }
  Launch launch(int round, Side side, double value, const std::string& machine) const {
    Series series{.benchmark = name_, .machine_class = machine};
    Launch l;
    l.round = round;
    l.side = side;
    l.lane = series.lane;
    l.pairing = side == Side::solo ? Pairing::solo : Pairing::alternate;
    l.benchmarks = {name_};
    l.samples = {{series, 100, {value, value, value}}};
    return l;
  }
  void run(int number, double seconds, const std::string& machine = "a machine") {
    const std::int64_t id = store_->begin(session(SessionKind::run, number, machine));
    std::vector<Launch> launches;
    launches.reserve(6);
    for (int i = 0; i < 6; ++i)
      launches.push_back(launch(i, Side::solo, seconds * (1 + 0.001 * ((i + number) % 5)), machine));
    store_->add(id, launches);
    store_->end(id, SessionState::done);
  }

  const TemporaryFolder folder_;
  std::unique_ptr<Store> store_ = open_sqlite(folder_.path + "/store.db", Access::write);
  std::string name_ = "BM_Parse";
};

TEST(FixedPoint, EncodesFourDigitsInACommonUnit) {
  const std::vector<double> values = {5.43e-6, 5.44e-6, std::numeric_limits<double>::quiet_NaN(), 5.4e-6};
  const FixedPoint encoder(values, "s");
  json description;
  encoder.describe(description);
  EXPECT_EQ(description, (json{{"unit", " µs"}, {"decimals", 3}}));
  EXPECT_EQ(encoder.all(values), (json{5430, 5440, nullptr, 5400}));
  EXPECT_EQ(encoder.differences(values), (json{5430, 10, nullptr, -40}));
  EXPECT_EQ(encoder.of(1e300), nullptr) << "no whole number of JavaScript";
  EXPECT_EQ(FixedPoint(std::vector<double>{3, 4}, "1").of(3), 3) << "what is counted has no decimals";
}

TEST_F(Page, KeepsANameThatLooksLikeANegativeNumber) {
  name_ = "-9 % gzip";
  for (int i = 0; i < 20; ++i) run(i, i < 10 ? 5e-6 : 7e-6);
  const std::string html = as_html(facts(*store_, {}));
  EXPECT_THAT(html, HasSubstr("[\"-9 % gzip\""));
  EXPECT_THAT(html, Not(HasSubstr("−9")));
}

TEST_F(Page, SuggestsARunIfThereAreNoResults) {
  const json page = facts(*store_, {});
  EXPECT_EQ(page["kind"], "empty");
  EXPECT_EQ(page["steps"][0][1], "swarmperf run");
  EXPECT_THAT(as_html(page), HasSubstr("<h1>Nothing to report yet</h1>"));
}

TEST_F(Page, ShowsTheValuesOfOneRun) {
  run(0, 2e-6);
  const json page = facts(*store_, {});
  EXPECT_EQ(page["kind"], "run");
  EXPECT_EQ(page["title"], "1 benchmark measured");
  EXPECT_EQ(page["tables"][0]["id"], "values");
  EXPECT_EQ(page["tables"][0]["rows"][0][0][0], "BM_Parse");
  EXPECT_THROW(facts(*store_, {.session = "77"}), Error);
}

TEST_F(Page, AsksForAnotherRunOnTheSameKindOfMachine) {
  run(0, 2e-6);
  run(1, 2e-6, "another one");
  EXPECT_EQ(facts(*store_, {})["grounds"][0],
            "With another `swarmperf run` on the same kind of machine, this page shows a history.");
}

TEST_F(Page, ShowsWhichCommitMadeABenchmarkSlower) {
  for (int i = 0; i < 30; ++i) run(i, i < 20 ? 5e-6 : 7.5e-6);
  const json page = facts(*store_, {.repository = "https://example.org/text"});
  EXPECT_EQ(page["kind"], "history");
  EXPECT_EQ(page["title"], "The benchmark became slower and still is");
  EXPECT_EQ(page["kicker"], json::array({"1 benchmark", "30 commits, 1 to 30 Nov 2026"}));
  const json& block = page["slower"][0];
  EXPECT_EQ(block["title"], "Change 20");
  EXPECT_EQ(block["author"], "Ann");
  EXPECT_EQ(block["day"], "21 Nov 2026");
  EXPECT_EQ(block["url"], "https://example.org/text/commit/" + build(20).commit);
  EXPECT_EQ(block["entries"][0]["text"], "is 50 % slower");
  const json& benchmark = page["benchmarks"][block["entries"][0]["benchmark"].get<std::size_t>()];
  EXPECT_EQ(benchmark["tone"], "worse");
  EXPECT_EQ(benchmark["changes"][0]["at"], 20);
  EXPECT_EQ(benchmark["changes"][0]["labels"], json::array({"5.010 µs", "7.515 µs"})) << "as in the row below";
  EXPECT_EQ(benchmark["lines"][0]["values"].size(), 30u);
  EXPECT_FALSE(benchmark.contains("difference")) << "times change by per cent";
  EXPECT_EQ(page["runs"]["subject"][20], "Change 20");
  EXPECT_THAT(
      as_markdown(page),
      HasSubstr("| BM_Parse | +50.0 % | 5.010 µs → 7.515 µs | a000000014 &#34;Change 20&#34;, Ann, 21 Nov 2026 |"));
}

TEST_F(Page, DrawsTheMachineWithTheNewestRunLast) {
  for (int i = 0; i < 41; ++i) {
    const bool is_first = i % 2 == 0;
    run(i, (i < 20 ? 5e-6 : 7.5e-6) * (is_first ? 1 : 2), is_first ? "a machine" : "another one");
  }
  const json benchmark = facts(*store_, {})["benchmarks"][0];
  ASSERT_EQ(benchmark["lines"].size(), 2u);
  EXPECT_EQ(benchmark["lines"][1]["machine"], "a machine");
  EXPECT_THAT(benchmark["value"].get<std::string>(), StartsWith("7.5"));
  std::vector<int> changed;
  for (const json& change : benchmark["changes"]) changed.push_back(change["at"]);
  EXPECT_THAT(changed, IsSupersetOf({20, 21}));
  EXPECT_TRUE(std::is_sorted(changed.begin(), changed.end()));
}

TEST_F(Page, ShowsChangesOfFractionsInPointsAndOfCountsInPerCent) {
  for (int i = 0; i < 12; ++i) {
    const std::int64_t id = store_->begin(session(SessionKind::run, i, "a machine"));
    for (const MetricKind kind : {MetricKind::share, MetricKind::count}) {
      const bool is_share = kind == MetricKind::share;
      name_ = is_share ? "misses" : "pages";
      Launch single = launch(0, Side::solo, is_share ? 0.2 + 0.01 * (i % 2) : 20 + i % 2, "a machine");
      single.samples[0].series.unit = is_share ? "1" : "pages";
      single.samples[0].series.kind = kind;
      store_->add(id, std::vector<Launch>{single});
    }
    store_->end(id, SessionState::done);
  }
  const json page = facts(*store_, {});
  ASSERT_EQ(page["benchmarks"].size(), 2u);
  Series tokens;
  tokens.kind = MetricKind::count;
  tokens.unit = "tokens";
  EXPECT_EQ(trend::size_text(-187120, tokens, 1564120), "-12.0 %");
  EXPECT_EQ(trend::size_text(5, tokens, 0), "+5 tokens");
  for (const json& single : page["benchmarks"]) {
    const bool is_share = single["name"] == "misses";
    EXPECT_EQ(single.value("difference", json()), (is_share ? json{{"times", 0.01}, {"unit", " points"}} : json()));
    EXPECT_EQ(single["noise"], is_share ? 4.5 : 22.5) << "in points, and in per cent";
  }
}

TEST_F(Page, ShowsHowMuchFasterAnotherLibraryIs) {
  const std::int64_t id = store_->begin(session(SessionKind::run, 0, "a machine"));
  for (const auto& [impl, seconds] : {std::pair{"own", 1e-6}, {"eigen", 4e-8}}) {
    for (int i = 0; i < 6; ++i) {
      Launch single = launch(i, Side::solo, seconds, "a machine");
      single.impl = single.samples[0].series.impl = impl;
      store_->add(id, std::vector<Launch>{single});
    }
  }
  store_->end(id, SessionState::done);
  EXPECT_EQ(facts(*store_, {})["peers"][0]["text"], "0.04 times");
}

TEST_F(Page, LabelsAScalingCurveWithTheBenchmarksParameters) {
  const std::int64_t id = store_->begin(session(SessionKind::run, 0, "a machine"));
  for (const int agents : {1, 10}) {
    name_ = fmt::format("pool/workers=4/ring/agents={}", agents);
    store_->add(id, std::vector<Launch>{launch(0, Side::solo, 1e-3 / agents, "a machine")});
  }
  store_->end(id, SessionState::done);
  const json growth = facts(*store_, {})["growth"];
  ASSERT_EQ(growth.size(), 1u);
  EXPECT_EQ(growth[0]["title"], "pool/ring");
  EXPECT_EQ(growth[0]["lines"][0]["name"], "workers=4");
}

// The machine has one core, which agents don't need while they wait for a server.
TEST_F(Page, DoesNotCapLinearScalingForAgentsThatWait) {
  const std::int64_t id = store_->begin(session(SessionKind::run, 0, "a machine"));
  for (const int delay_ms : {0, 5}) {
    for (const int agents : {1, 10}) {
      name_ = fmt::format("steps/agents={}/delay_ms={}", agents, delay_ms);
      Launch single = launch(0, Side::solo, 1e-3, "a machine");
      single.samples[0].series.clock = wall_clock;
      Sample rate{single.samples[0].series, 1, {1000.0 * agents}};
      rate.series.metric = "items_per_second";
      rate.series.primary = rate.series.judged = false;
      single.samples.push_back(rate);
      store_->add(id, std::vector<Launch>{single});
    }
  }
  store_->end(id, SessionState::done);
  const json lines = facts(*store_, {})["growth"][0]["lines"];
  ASSERT_EQ(lines.size(), 2u);
  EXPECT_EQ(lines[0]["linear"], json::parse("[[1, 1000], [10, 1000]]")) << lines[0]["name"];
  EXPECT_EQ(lines[1]["linear"], json::parse("[[1, 1000], [10, 10000]]")) << lines[1]["name"];
}

TEST_F(Page, ComparesResultsWithTheTargetsOfTheProject) {
  std::filesystem::create_directory(folder_.path + "/baselines");
  write_file(
      folder_.path + "/baselines/targets.toml",
      "[[target]]\nid = \"parse\"\ntitle = \"parse 1 MB\"\ntier = 1\ntarget = \"< 4 us\"\nbenchmark = \"BM_Parse\"\n");
  run(0, 5e-6);
  const json first = facts(*store_, {.project = folder_.path});
  EXPECT_EQ(first["title"], "0 of 1 target is met, 1 must-have is not");
  EXPECT_EQ(first["targets"]["list"][0]["value"], "5.008 µs");
  EXPECT_EQ(first["targets"]["list"][0]["times"], 0.7988);
  run(1, 5e-6);
  const json second = facts(*store_, {.project = folder_.path});
  EXPECT_EQ(second["benchmarks"][0]["limits"], json::array({json::array({4000, "target < 4 us"})}));
  EXPECT_EQ(facts(*store_, {})["benchmarks"][0].count("limits"), 0u);
  for (int i = 2; i < 20; ++i) run(i, i < 10 ? 5e-6 : 7e-6);
  EXPECT_EQ(facts(*store_, {.project = folder_.path})["title"],
            "The benchmark became slower and still is. 0 of 1 target is met, 1 must-have is not");
}

TEST_F(Page, NamesEachVersionByItsRefOrBranchOrElseByItsCommit) {
  int number = 0;
  const auto subtitle_for = [&](const std::string& label, const json& details, bool is_dirty) {
    Session comparison = session(SessionKind::gate, ++number, "a machine");
    comparison.base = build(0);
    comparison.head->label = label.empty() ? comparison.head->commit : label;
    comparison.head->details = details.dump();
    comparison.head->dirty = is_dirty;
    const std::int64_t id = store_->begin(comparison);
    store_->end(id, SessionState::done);
    return facts(*store_, {.session = std::to_string(id)})["kicker"][0];
  };
  EXPECT_EQ(subtitle_for("", json::object(), false), "a000000001 against a000000000");
  EXPECT_EQ(subtitle_for("v2.0", json::object(), false), "v2.0 against a000000000");
  EXPECT_EQ(subtitle_for("work tree", {{"branch", "faster"}}, false), "faster against a000000000");
  EXPECT_EQ(subtitle_for("work tree", json::object(), true), "a000000004 with uncommitted changes against a000000000");
}

TEST_F(Page, ShowsWhatARunningSessionHasMeasured) {
  const std::int64_t id = store_->begin(session(SessionKind::run, 0, "a machine"));
  store_->add(id, std::vector<Launch>{launch(0, Side::solo, 5e-6, "a machine")});
  const json page = facts_so_far(*store_, store_->sessions()[0], {}, {});
  EXPECT_EQ(page["title"], "1 benchmark measured so far");
  EXPECT_EQ(page["tables"][0]["rows"].size(), 1u);
  EXPECT_THAT(facts(*store_, {})["grounds"][0].get<std::string>(), StartsWith("This session did not finish."))
      << "no process has it any more";
}

TEST_F(Page, ShowsProvisionalSlowdownsDuringASession) {
  Session compared = session(SessionKind::gate, 1, "a machine");
  compared.base = build(0);
  compared.details = R"({"edited": ["parse"]})";
  const std::int64_t id = store_->begin(compared);
  for (const char* lane : {"native", "node"}) {
    Launch single = launch(0, Side::base, 5e-6, "a machine");
    single.lane = single.samples[0].series.lane = lane;
    store_->add(id, std::vector<Launch>{single});
  }
  Verdict v;
  v.series.benchmark = name_;
  v.verdict = VerdictKind::slower;
  v.tolerance = 0.05;
  v.change = std::log(1.46), v.lo = std::log(1.4), v.hi = std::log(1.5);
  v.series.lane = "node";
  const json page = facts_so_far(*store_, store_->sessions()[0], {v}, {});
  EXPECT_EQ(page["title"], "So far: BM_Parse is 46 % slower");
  EXPECT_EQ(page["grounds"][0], "The change edits `parse`.");
  EXPECT_EQ(page["results"][0]["about"], "node") << "it's measured natively, too";
  v.verdict = VerdictKind::unsure;
  EXPECT_EQ(facts_so_far(*store_, store_->sessions()[0], {v}, {})["title"], "Nothing looks slower so far")
      << "the page has no rule of its own";
}

TEST_F(Page, MergesEphemeralHostsIntoOneLine) {
  for (int i = 0; i < 12; ++i) run(i, i < 6 ? 5e-6 : 7.5e-6, fmt::format("runner-{}, 8 cpus of {} MHz", i, 2400 + i));
  const json page = facts(*store_, {});
  ASSERT_EQ(page["benchmarks"].size(), 1u);
  EXPECT_EQ(page["benchmarks"][0]["lines"].size(), 1u) << "as trend has it";
  EXPECT_EQ(page["slower"].size(), 1u);
}

TEST_F(Page, ShowsThePairsOfAComparison) {
  Session compared = session(SessionKind::ab, 1, "a machine");
  compared.base = build(0);
  const std::int64_t id = store_->begin(compared);
  Series allocations{
      .benchmark = name_, .metric = "allocs_per_iter", .unit = "1", .better = Better::more, .kind = MetricKind::count};
  allocations.primary = allocations.judged = false;
  allocations.machine_class = "a machine";
  Verdict v;
  v.series = Series{.benchmark = name_, .machine_class = "a machine"};
  v.verdict = VerdictKind::slower;
  v.pairs = 8;
  v.base_median = 5e-6;
  v.head_median = 5.5e-6;
  v.change = v.lo = v.hi = std::log(1.1);
  v.error = 0.004;
  v.changed_functions = {"parse"};
  v.fresh_pairs = 20;
  v.cause = Cause{.benchmark = name_, .missing = NoCause::unclear, .suspects = {{"parse.c", 7, "check(text);", false}}};
  v.values = {std::vector(8, 5e-6), std::vector(8, 5.5e-6), std::vector(8, std::log(1.1))};
  v.other_metrics = {{allocations, 10, 30}};
  v.note = {harness::Reason::unknown, "changed function: parse"};
  store_->add(id, v);
  store_->end(id, SessionState::done);
  const json page = facts(*store_, {});
  EXPECT_EQ(page["kind"], "comparison");
  EXPECT_EQ(page["headline"][0], (json{"BM_Parse is 10 % slower", "worse"}));
  const json& result = page["results"][0];
  EXPECT_EQ(result["change"], "+10.0 %");
  EXPECT_EQ(result["pairs"].size(), 8u);
  EXPECT_THAT(result["pairs"].get<std::vector<double>>(), Each(::testing::DoubleNear(10, 1e-9)));
  EXPECT_EQ(result["tolerance"], 5);
  EXPECT_EQ(result["cause"]["suspects"][0], json::array({"parse.c:7", "check(text);"}));
  EXPECT_THAT(page["method"].dump(), HasSubstr("1 result was then checked with 20 new pairs."));
  EXPECT_THAT(as_markdown(page), HasSubstr(" | changed function: parse |"));
  json with_file = page;
  with_file["steps"] = json::array({json::array({"Commit this", "[[slowdown]]\nbenchmark = 'BM_Sort<int>'"})});
  EXPECT_THAT(as_markdown(with_file), HasSubstr("```sh\n[[slowdown]]\nbenchmark = 'BM_Sort<int>'\n```\n"));
  EXPECT_EQ(result["metrics"][0], json::array({"allocs_per_iter", "10.00", "30.00", "+20"}))
      << "more allocations are no gain";
  const auto two = facts_of_two(*store_, build(0).commit.substr(0, 10), build(1).commit, {});
  ASSERT_TRUE(two);
  EXPECT_EQ((*two)["results"][0]["pairs"].size(), 8u) << "what was compared says more than two runs";
}

TEST_F(Page, LeavesOutAProfilesCauseThatWouldContradictItsAnswer) {
  Session profiled = session(SessionKind::profile, 1, "a machine");
  profiled.base = build(0);
  const std::int64_t id = store_->begin(profiled);
  for (const Side side : {Side::base, Side::head}) {
    Launch sampled = launch(0, side, side == Side::base ? 5e-6 : 7e-6, "a machine");
    sampled.mode = sampled.samples[0].series.mode = Mode::profile;
    sampled.samples.push_back(sampled.samples[0]);
    sampled.samples[1].series.metric = "time in parse";
    store_->add(id, std::vector{sampled});
  }
  ReportData report = *load_report_data(*store_, {});
  const auto has_cause = [&](NoCause missing) {
    report.result.profiled_cause = Cause{.benchmark = name_, .missing = missing};
    json page;
    add_profiles(report, page);
    return page.at("profiles").at(0).contains("cause");
  };
  EXPECT_FALSE(has_cause(NoCause::unclear));
  EXPECT_TRUE(has_cause(NoCause::waiting));
}

TEST_F(Page, ShowsNoChangeForABenchmarkThatWasNotMeasured) {
  Session gate = session(SessionKind::gate, 1, "a machine");
  gate.base = build(0);
  const std::int64_t id = store_->begin(gate);
  Verdict v;
  v.series = Series{.benchmark = name_, .machine_class = "a machine"};
  v.verdict = VerdictKind::same;
  v.change = v.lo = v.hi = 0;
  v.unmeasured = Unmeasured::unchanged_code;
  store_->add(id, v);
  store_->end(id, SessionState::done);
  const json result = facts(*store_, {})["results"][0];
  EXPECT_EQ(result["word"], "same");
  EXPECT_EQ(result["change"], "");
  EXPECT_EQ(result["interval"], "");
}

TEST_F(Page, HandlesZeroAndNegativeBaseValues) {
  Session compared = session(SessionKind::ab, 1, "a machine");
  compared.base = build(0);
  const std::int64_t id = store_->begin(compared);
  Verdict v;
  v.series = Series{.benchmark = name_, .machine_class = "a machine"};
  v.verdict = VerdictKind::slower;
  v.values = {{0, 0}, {5e-6, 5e-6}, {HUGE_VAL, HUGE_VAL}};
  store_->add(id, v);
  v.series = Series{.benchmark = "loss", .unit = "1", .kind = MetricKind::count, .machine_class = "a machine"};
  v.base_median = -5;
  store_->add(id, v);
  store_->end(id, SessionState::done);
  const json results = facts(*store_, {})["results"];
  ASSERT_EQ(results.size(), 2u);
  EXPECT_EQ(results[0]["pairs"], json::array()) << "it would look unchanged";
  EXPECT_EQ(results[0]["launches"]["after"].size(), 2u);
  EXPECT_EQ(results[1]["tolerance"], 0.25);
}

TEST_F(Page, ListsSlowdownsSinceTheLastReleaseFirst) {
  Verdict v;
  v.series = Series{.benchmark = name_, .machine_class = "a machine"};
  v.verdict = VerdictKind::same;
  Session gate = session(SessionKind::gate, 1, "a machine");
  gate.base = build(0);
  const std::int64_t id = gate.id = store_->begin(gate);
  ComparisonResult result(gate);
  result.verdicts = {v};
  result.release_session = "since the release";
  store_->save(result);
  store_->end(id, SessionState::done);
  gate.uuid = result.release_session;
  gate.parent = id;
  gate.base->key = gate.base->label = "v1.0";
  const std::int64_t since = store_->begin(gate);
  v.verdict = VerdictKind::slower;
  store_->add(since, v);
  store_->end(since, SessionState::done);
  const json results = facts(*store_, {})["results"];
  ASSERT_EQ(results.size(), 2u);
  EXPECT_EQ(results[0]["about"], "since v1.0");
}

TEST_F(Page, ComparesAnyTwoRuns) {
  run(0, 5e-6);
  run(1, 7.5e-6);
  Session profiled = session(SessionKind::profile, 1, "a machine");
  profiled.base = build(0);
  store_->end(store_->begin(profiled), SessionState::done);
  const auto page = facts_of_two(*store_, build(0).commit, build(1).commit, {});
  ASSERT_TRUE(page);
  EXPECT_EQ((*page)["results"][0]["change"], "+50.0 %");
  EXPECT_THAT((*page)["steps"][0][1].get<std::string>(), StartsWith("swarmperf ab --base "));
  EXPECT_FALSE(facts_of_two(*store_, build(0).commit, "feedfeed", {}));
}

TEST_F(Page, ShowsTheNewestComparisonOfTwoCommits) {
  for (const char* uuid : {"first", "second"}) {
    Session compared = session(SessionKind::ab, 1, "a machine");
    compared.uuid = uuid;
    compared.base = build(0);
    store_->end(store_->begin(compared), SessionState::done);
  }
  const auto page = facts_of_two(*store_, build(0).commit, build(1).commit, {});
  ASSERT_TRUE(page);
  EXPECT_EQ((*page)["entry"]["uuid"], "second");
}

TEST_F(Page, EscapesUntrustedText) {
  name_ = "</script><script>alert(1)</script>\"><b>\u202ecba" + std::string(10'000, 'x');
  for (int i = 0; i < 2; ++i) run(i, 5e-6);
  const std::string html = as_html(facts(*store_, {.session = "1"}));
  EXPECT_THAT(html, Not(HasSubstr("<script>alert")));
  EXPECT_THAT(html, Not(HasSubstr("<b>")));
  EXPECT_THAT(html, Not(HasSubstr("\u202e")));
  EXPECT_THAT(html, HasSubstr("&lt;/script&gt;"));
  std::size_t closing_tags = 0;
  for (std::size_t at = html.find("</script>"); at != std::string::npos; at = html.find("</script>", at + 1))
    ++closing_tags;
  EXPECT_EQ(closing_tags, 2u) << "the facts and the program";
  EXPECT_EQ(html, as_html(facts(*store_, {.session = "1"}))) << "the same each time";
}

TEST_F(Page, IsListedInTheIndexOfAFolder) {
  run(0, 5e-6);
  write_file(folder_.path + "/a report.html", as_html(facts(*store_, {})));
  write_file(folder_.path + "/stranger.html", "<p>hello</p>");
  write_file(folder_.path + "/liar.html", "<meta name=\"swarmperf\" content=\"[1, 2\">");
  const json index = index_of(folder_.path);
  ASSERT_EQ(index["tables"][0]["rows"].size(), 1u);
  EXPECT_EQ(index["tables"][0]["rows"][0][1][3], "a%20report.html");
  EXPECT_EQ(index["grounds"][1], "2 HTML files in this folder aren't reports.");
  write_file(folder_.path + "/index.html", as_html(index));
  EXPECT_EQ(index_of(folder_.path)["tables"][0]["rows"].size(), 1u) << "it doesn't list itself";
}

}  // namespace
}  // namespace page
