#include "harness/runs/compare_runs.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>

#include "harness/runs/combine_runs.h"
#include "harness/support/temporary.h"
#include "harness/text/rate.h"
#include "harness/text/text.h"

namespace harness {
namespace {

using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;

class ComparedFiles : public testing::Test {
 protected:
  StoredRun run(const std::string& name, const std::string& text) {
    const std::string path = folder_.path + "/" + name;
    std::ofstream(path, std::ios::binary) << text;
    return find_run("", path);
  }
  // Returns "benchmark [metric]: verdict change" for each row, in the table's order.
  std::vector<std::string> compare(StoredRun base, StoredRun head, Metrics metrics = Metrics::changed) {
    compared = compare_runs(std::move(base), std::move(head), Filter(), 0.05, 1, metrics);
    findings.clear();
    for (const Finding& f : compared.findings) findings += f.code + " " + f.subject + ": " + f.text + "\n";
    std::vector<std::string> rows;
    for (const ComparedSeries& row : compared.rows) {
      const Series& s = row.head.series;
      rows.push_back(fmt::format("{} [{}]: {} {}", s.benchmark, s.metric, text_of(row.verdict),
                                 change_text(row.change.estimate, s, row.base.median)));
    }
    return rows;
  }
  std::vector<std::string> compare(const std::string& base, const std::string& head) {
    return compare(run("old", base), run("new", head));
  }

  ComparedRuns compared;
  std::string findings;
  const TemporaryFolder folder_;
};

// Returns Go benchmark output whose times vary a little around `ns`.
std::string go(const std::string& name, double ns, const std::string& more = "") {
  std::string text;
  for (const double factor : {0.99, 1.0, 1.01, 0.995, 1.005, 1.0, 0.998, 1.002})
    text += fmt::format("{}\t1000\t{:.1f} ns/op{}\n", name, ns * factor, more);
  return text;
}

std::string go_rate(double ns, double bytes) {
  std::string text;
  for (const double factor : {0.99, 1.0, 1.01, 0.995, 1.005, 1.0, 0.998, 1.002})
    text += fmt::format("BenchmarkDecode\t1000\t{:.0f} ns/op\t{:.2f} MB/s\n", ns * factor, 1e3 * bytes / (ns * factor));
  return text;
}

TEST_F(ComparedFiles, TwiceTheWorkIsNotASlowdown) {
  EXPECT_THAT(compare(go_rate(1000, 4096), go_rate(1900, 8192)), ElementsAre("BenchmarkDecode [time]: faster -5.0 %"));
  EXPECT_THAT(findings, HasSubstr("W210 BenchmarkDecode: each operation now handles 8 KiB instead of 4 KiB"));
  EXPECT_THAT(compare(go_rate(1000, 4096), go_rate(1900, 4096)), ElementsAre("BenchmarkDecode [time]: slower +90.0 %"))
      << "the same work";
  EXPECT_THAT(findings, Not(HasSubstr("W210")));
}

TEST_F(ComparedFiles, DetectsChangedWorkInOtherFormats) {
  const auto gbench = [](double ns, int items) {
    std::string entries;
    for (const double factor : {0.99, 1.0, 1.01, 0.995, 1.005})
      entries += fmt::format(R"({}{{"name":"a","run_type":"iteration","iterations":9,"real_time":{},"cpu_time":{},)"
                             R"("time_unit":"ns","items_per_second":{}}})",
                             entries.empty() ? "" : ",", ns * factor, ns * factor, 1e9 * items / (ns * factor));
    return R"({"context":{},"benchmarks":[)" + entries + "]}";
  };
  EXPECT_THAT(compare(gbench(100, 10), gbench(200, 20)), ElementsAre(HasSubstr("a [time]: same")));
  EXPECT_THAT(findings, HasSubstr("20 items instead of 10 items"));
  const auto criterion = [](int ns, int bytes) {
    return fmt::format(
        R"({{"reason":"benchmark-complete","id":"a","iteration_count":[1,1,1,1,1],"measured_values":[{0},{1},{0},{1},{0}],)"
        R"("unit":"ns","throughput":[{{"per_iteration":{2},"unit":"bytes"}}]}})",
        ns, ns + 1, bytes);
  };
  EXPECT_THAT(compare(criterion(1000, 4096), criterion(2000, 8192)), ElementsAre(HasSubstr("a [time]: same")));
  const auto jmh = [](int operations, int bytes) {
    return fmt::format(
        R"([{{"benchmark":"a","mode":"thrpt","primaryMetric":{{"scoreUnit":"ops/s","rawData":[[{0}],[{0}],[{0}],[{0}]]}},)"
        R"("secondaryMetrics":{{"bytes":{{"scoreUnit":"ops/s","rawData":[[{1}],[{1}],[{1}],[{1}]]}}}}}}])",
        operations, operations * bytes);
  };
  EXPECT_THAT(compare(jmh(1000, 4096), jmh(500, 8192)), Contains(HasSubstr("a [items_per_second]: same")));
}

TEST_F(ComparedFiles, InfersNoWorkFromALoadTest) {
  const auto bmf = [](int ns, int rate) {
    return fmt::format(R"({{"a":{{"latency":{{"value":{}}},"throughput":{{"value":{}}}}}}})", ns, rate);
  };
  compare(bmf(10'000'000, 1000), bmf(20'000'000, 1000));
  EXPECT_DOUBLE_EQ(compared.rows[0].head.median, 0.02);
  EXPECT_THAT(findings, Not(HasSubstr("W210")));
}

TEST_F(ComparedFiles, ASecondPackageRenamesNothing) {
  const std::string cache = "pkg: shop/cache\n" + go("BenchmarkLookup-8", 1000);
  const std::string both =
      "pkg: shop/cache\n" + go("BenchmarkLookup-8", 1500) + "pkg: shop/queue\n" + go("BenchmarkLookup-8", 300);
  EXPECT_THAT(compare(cache, both), ElementsAre("BenchmarkLookup [time]: slower +50.0 %"));
  EXPECT_THAT(compared.only_head, ElementsAre("shop/queue.BenchmarkLookup native"));
  EXPECT_THAT(compared.only_base, IsEmpty());
  EXPECT_THAT(compare(both, cache), ElementsAre("shop/cache.BenchmarkLookup [time]: faster -33.3 %"));
  const std::string queue = "pkg: shop/queue\n" + go("BenchmarkLookup-8", 300);
  EXPECT_THAT(compare(cache, queue), IsEmpty()) << "another package's";
}

TEST_F(ComparedFiles, OneSideMayCombineFilesFromSeveralPackages) {
  const auto side = [&](double cache, double queue) {
    return merge_runs(
        {run("a", "pkg: cache\n" + go("BenchmarkF", cache)), run("b", "pkg: queue\n" + go("BenchmarkF", queue))});
  };
  EXPECT_THAT(compare(side(100, 900), side(200, 900)),
              ElementsAre("BenchmarkF [time]: slower +100.0 %", "queue.BenchmarkF [time]: same +0.0 %"));
}

TEST_F(ComparedFiles, SecondaryMetricsAreListedIfTheyChanged) {
  const auto jmh = [](int bytes, int runs) {
    std::string forks = "[1],[1.01],[0.99],[1],[1]", allocated = fmt::format("[{0}],[{0}],[{0}],[{0}],[{0}]", bytes),
                collected = fmt::format("[{0}],[{0}],[{0}],[{0}],[{0}]", runs);
    return R"([{"benchmark":"a","mode":"avgt","primaryMetric":{"scoreUnit":"s/op","rawData":[)" + forks +
           R"(]},"secondaryMetrics":{"gc.alloc.rate.norm":{"scoreUnit":"B/op","rawData":[)" + allocated +
           R"(]},"gc.count":{"scoreUnit":"counts","rawData":[)" + collected + "]}}}]";
  };
  EXPECT_THAT(compare(jmh(512, 7), jmh(2048, 7)),
              ElementsAre("a [gc.alloc.rate.norm]: slower +300.0 %", "a [time]: same +0.0 %"));
  EXPECT_THAT(compared.unlisted, ElementsAre("gc.count"));
  EXPECT_THAT(compare(run("old", jmh(512, 7)), run("new", jmh(512, 9)), Metrics::all),
              Contains(HasSubstr("a [gc.count]: unsure")))
      << "nobody knows which way is better";
}

TEST_F(ComparedFiles, CustomMetricsAreListed) {
  compare("BenchmarkA-8 1000 100 ns/op 10 hits/op\n", "BenchmarkA-8 1000 100 ns/op 15 hits/op\n");
  ASSERT_EQ(compared.rows.size(), 2u);
  compare("BenchmarkA-8 1000 10 hits/op\n", "BenchmarkA-8 1000 15 hits/op\n");
  ASSERT_EQ(compared.rows.size(), 1u);
  EXPECT_EQ(compared.rows[0].head.median, 15);
}

TEST_F(ComparedFiles, DifferentConditionsAreReported) {
  const auto pytest = [](const std::string& python, int processors, double s) {
    return fmt::format(
        R"({{"machine_info":{{"node":"ci","python_version":"{}","cpu":{{"brand_raw":"x","count":{}}}}},"benchmarks":[)"
        R"({{"fullname":"t","stats":{{"data":[{},{},{},{},{},{}]}}}}]}})",
        python, processors, s, 1.01 * s, 0.99 * s, s, s, s);
  };
  EXPECT_THAT(compare(pytest("3.11.2", 4, 1), pytest("3.12.1", 4, 1.3)), ElementsAre("t [time]: slower +30.0 %"));
  EXPECT_THAT(findings, HasSubstr("W211 : base ran with Python 3.11.2, head with Python 3.12.1"));
  EXPECT_THAT(compare(pytest("3.11.2", 2, 1), pytest("3.11.2", 4, 1.3)), ElementsAre("t [time]: unsure +30.0 %"));
  EXPECT_THAT(findings, HasSubstr("processors: 2 for base, 4 for head"));
  EXPECT_THAT(compare(go("BenchmarkF-2", 100), go("BenchmarkF-4", 50)), ElementsAre(HasSubstr("unsure")));
  const StoredRun both = merge_runs({run("a", pytest("3.11.2", 4, 1)), run("b", pytest("3.12.1", 4, 1.3))});
  EXPECT_EQ(both.findings.at(0).text, "the files of one version differ in Python: 3.11.2 and 3.12.1");
}

TEST_F(ComparedFiles, DifferentlyNamedBenchmarksFromTwoFilesAreCompared) {
  const auto hyperfine = [](const std::string& command, double s) {
    return fmt::format(R"({{"results":[{{"command":"{}","times":[{},{},{},{},{}]}}]}})", command, s, 1.01 * s, s, s, s);
  };
  StoredRun old = run("old", hyperfine("./1.2/app", 1)), newer = run("new", hyperfine("./1.3/app", 1.3));
  auto [base, head] = two_benchmarks(old, newer, "./1.2/app,./1.3/app");
  EXPECT_THAT(compare(base, head), ElementsAre("./1.2/app -> ./1.3/app [time]: slower +30.0 %"));
  EXPECT_THAT(compare(old, newer), IsEmpty());
  match_single_benchmarks(old, newer);
  EXPECT_THAT(compare(old, newer), ElementsAre("./1.2/app [time]: slower +30.0 %"));
  EXPECT_THAT(findings, HasSubstr("W212 : each side has one benchmark"));
}

TEST_F(ComparedFiles, PairedFamiliesShowBothFullNames) {
  const StoredRun both = run("both", go("BenchmarkOld/4", 40) + go("BenchmarkNew/4", 20));
  auto [base, head] = two_benchmarks(both, both, "BenchmarkOld,BenchmarkNew");
  EXPECT_THAT(compare(base, head), ElementsAre(HasSubstr("BenchmarkOld/4 -> BenchmarkNew/4 [time]")));
}

TEST_F(ComparedFiles, DifferentNanobenchContextsAreDifferentBenchmarks) {
  const auto table = [](int threads) {
    return fmt::format(
        "| relative | threads | ns/op | op/s | err% | benchmark\n| 100.0% | {} | 9.00 | 1 | 0.4% | `sum`\n", threads);
  };
  StoredRun old = run("old", table(1)), newer = run("new", table(4));
  match_single_benchmarks(old, newer);
  EXPECT_THAT(compare(old, newer), IsEmpty());
  EXPECT_THAT(compared.only_base, ElementsAre(HasSubstr("sum/threads=1")));
  EXPECT_THAT(compared.only_head, ElementsAre(HasSubstr("sum/threads=4")));
}

TEST_F(ComparedFiles, UnmatchedSeriesShowTheDifferingPart) {
  const auto jmh = [](const char* mode, const char* unit) {
    return fmt::format(R"([{{"benchmark":"a","mode":"{}","primaryMetric":{{"scoreUnit":"{}","rawData":[[1],[1]]}}}}])",
                       mode, unit);
  };
  EXPECT_THAT(compare(jmh("thrpt", "ops/s"), jmh("avgt", "s/op")), IsEmpty());
  EXPECT_THAT(compared.only_base, ElementsAre("a jvm, ops/s"));
  EXPECT_THAT(compared.only_head, ElementsAre("a jvm, time"));
  compare(go("BenchmarkA", 5, "\t4 B/op"), go("BenchmarkA", 5));
  EXPECT_THAT(compared.only_base, ElementsAre("BenchmarkA native, B/op"));
}

TEST_F(ComparedFiles, NamesMatchAfterUnicodeNormalisation) {
  EXPECT_THAT(compare(go("BenchmarkCaf\u00e9", 100), go("BenchmarkCafe\u0301", 200)),
              ElementsAre("BenchmarkCaf\u00e9 [time]: slower +100.0 %"));
}

}  // namespace
}  // namespace harness
