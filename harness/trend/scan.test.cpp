#include "harness/trend/scan.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <functional>

#include "harness/store/bulk.h"
#include "harness/support/temporary.h"
#include "harness/text/metric_direction.h"
#include "harness/trend/current_changes.h"

namespace trend {
namespace {

using namespace harness;
using testing::ElementsAre;
using testing::IsEmpty;
namespace fs = std::filesystem;

constexpr std::int64_t day_ns = 86'400'000'000'000;
constexpr double daily_noise_percent[] = {0.3, -0.4, 0.5, -0.2, 0.1, 0.4, -0.3, 0.2, -0.5};

// Provides a database into which each call imports the results of one more day.
class TrendScan : public testing::Test {
 protected:
  void SetUp() override { fs::create_directories(folder_); }
  void TearDown() override { fs::remove_all(folder_); }

  void import(std::vector<Sample> samples, const std::string& machine = "build01, 8 cpus of 2400 MHz") {
    ++day_;
    Record r;
    r.session.uuid = "day " + std::to_string(day_);
    r.session.kind = SessionKind::import;
    r.session.state = SessionState::done;
    r.session.machine = {machine, machine, "{}"};
    r.session.started_ns = day_ * day_ns;
    const std::string commit = std::string(38, '0') + std::to_string(10 + day_);
    r.session.head = Build{commit, "", commit, day_ * 86'400, false, "{}"};
    Launch launch;
    launch.lane = "native";
    launch.benchmarks = {"BM_Parse"};
    for (Sample& sample : samples) sample.series.benchmark = "BM_Parse";
    launch.samples = std::move(samples);
    r.launches = {std::move(launch)};
    add_records(path_, std::span(&r, 1));
  }
  void import_time(double ns, const std::string& machine = "build01, 8 cpus of 2400 MHz") {
    import({{ Series{}, 1000, { 1e-9 * ns * (1 + daily_noise_percent[day_ % 9] / 100) } }}, machine);
  }

  ScanResult run_scan(bool secondary = false) {
    const auto store = open_sqlite(path_, Access::write);
    ScanResult found = scan_histories({.secondary = secondary}, store->history());
    trend::store(found, store->history());
    return found;
  }

 private:
  const harness::TemporaryFolder temporary_;
  const fs::path folder_ = temporary_.path + "/scan";
  const std::string path_ = (folder_ / "x.db").string();
  std::int64_t day_ = 0;
};

std::vector<std::string> names(const std::vector<Block>& blocks) {
  std::vector<std::string> out;
  for (const Block& block : blocks) {
    for (const CurrentChange& s : block.entries) out.push_back(name_with_metric(s.history->stored.series));
  }
  std::sort(out.begin(), out.end());
  return out;
}

TEST_F(TrendScan, ARegressionStaysOpenUntilTheSlowdownEnds) {
  for (int i = 0; i < 20; ++i) import_time(100);
  for (int i = 1; i <= 12; ++i) {
    import_time(200);
    const ScanResult latest = run_scan();
    EXPECT_EQ(history_result(latest).slower.size(), i < 3 ? 0u : 1u) << i;
    for (const Turn& turn : latest.turns) EXPECT_EQ(turn.regression.state, "open") << i;
  }
  import_time(100);
  EXPECT_EQ(history_result(run_scan()).slower.size(), 1u) << "one run may be odd";
  for (int i = 0; i < 9; ++i) import_time(100);
  EXPECT_THAT(history_result(run_scan()).slower, IsEmpty());
}

TEST_F(TrendScan, CounterDirectionIsInferredFromTheName) {
  const auto import_day = [&](double allocations) {
    std::vector<Sample> samples = {{Series{}, 1000, {1e-7}}};
    for (const char* name : {"allocs_per_iter", "errors", "max_bytes_used"}) {
      Series s;
      s.metric = name;
      s.unit = "1";
      s.kind = MetricKind::count;
      s.better = Better::more;
      s.primary = s.judged = false;
      samples.push_back({s, 1000, {name == std::string("errors") ? allocations - 3 : allocations}});
    }
    import(std::move(samples));
  };
  for (int i = 0; i < 8; ++i) import_day(3);
  for (int i = 0; i < 8; ++i) import_day(9);
  ScanResult latest = run_scan(true);
  EXPECT_THAT(names(history_result(latest).slower),
              ElementsAre("BM_Parse [allocs_per_iter]", "BM_Parse [max_bytes_used]"));
  EXPECT_THAT(names(history_result(latest).faster), IsEmpty());
  EXPECT_THAT(names(history_result(latest).changed), ElementsAre("BM_Parse [errors]"));
  for (int i = 0; i < 8; ++i) import_day(3);
  latest = run_scan(true);
  EXPECT_THAT(names(history_result(latest).slower), IsEmpty());
  EXPECT_THAT(names(history_result(latest).faster), IsEmpty()) << "a recovery isn't an improvement";
  for (int i = 0; i < 8; ++i) import_day(1);
  latest = run_scan(true);
  EXPECT_THAT(names(history_result(latest).faster),
              ElementsAre("BM_Parse [allocs_per_iter]", "BM_Parse [max_bytes_used]"));
}

TEST_F(TrendScan, CountToleranceIsRelativeToTheCurrentLevel) {
  Series allocations;
  allocations.metric = "allocs_per_iter";
  allocations.unit = "1";
  allocations.kind = MetricKind::count;
  allocations.primary = allocations.judged = false;
  for (const double level : {1000, 100, 140}) {
    for (int i = 0; i < 8; ++i) import({{Series{}, 1000, { 1e-7 }}, { allocations, 1000, { level } }});
  }
  EXPECT_THAT(names(history_result(run_scan(true)).slower), ElementsAre("BM_Parse [allocs_per_iter]"));
}

TEST_F(TrendScan, ClockRatesAndOneOffHostsShareAHistory) {
  using Machine = std::function<std::string(int)>;
  for (const Machine& machine :
       {Machine([](int i) { return "build01, 8 cpus of " + std::to_string(2400 + i % 4) + " MHz"; }),
        Machine([](int i) { return "a" + std::to_string(i) + ", 8 cpus of 2400 MHz"; })}) {
    TearDown();
    SetUp();
    for (int i = 0; i < 16; ++i) {
      import_time(i < 8 ? 100 : 130, machine(i));
      if (i < 11) continue;
      EXPECT_EQ(history_result(run_scan()).slower.size(), 1u) << machine(i);
    }
    const ScanResult latest = run_scan();
    ASSERT_EQ(latest.histories.size(), 1u);
    EXPECT_EQ(latest.histories[0].points.size(), 16u);
    EXPECT_EQ(latest.regressions.size(), 1u);
    EXPECT_THAT(latest.turns, IsEmpty()) << "known already";
  }
}

TEST_F(TrendScan, RecurringHostsAndOtherProcessorsGetSeparateHistories) {
  for (int i = 0; i < 8; ++i) {
    import_time(100, "build01, 8 cpus of 2400 MHz");
    import_time(150, "build02, 8 cpus of 2400 MHz");
    import_time(200, "c" + std::to_string(i) + ", 4 cpus of 2400 MHz");
    import_time(300, "Some CPU");
  }
  const ScanResult latest = run_scan();
  EXPECT_EQ(latest.histories.size(), 4u);
  EXPECT_THAT(latest.changes, IsEmpty());
}

}  // namespace
}  // namespace trend
