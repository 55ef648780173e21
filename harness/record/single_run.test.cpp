// Tests a run in a project with targets, from bench.toml to the stored session. No process is started.
#include "harness/record/single_run.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <set>

#include "harness/support/error.h"
#include "harness/support/temporary.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

constexpr const char* sample_bench_toml = R"(schema = 1
[[suite]]
name = "native"
command = "bench"
[[suite]]
name = "browser"
command = "browse"
tags = ["targets"]
)";
constexpr const char* sample_targets_toml = R"([[target]]
id = "quick"
title = "a quick dot product"
tier = 1
target = "< 2 s"
benchmark = "dot"
[[target]]
id = "vectors"
title = "vectors"
target = ">= 4x"
benchmark = "relu"
versus = "lane=native/scalar"
)";

// Each platform has the same three benchmarks; the vectorised platforms are five times as fast as the scalar one.
class Suites final : public Launcher {
 public:
  bool has_browser = true;
  std::vector<std::string> launched;  // in order, without calibration

  Listing list(const SuiteSpec& suite, const std::vector<std::string>& lane_arguments) override {
    if (suite.name == "browser" && !has_browser) throw Error(Exit::benchmark, "no browser on PATH");
    Listing listing;
    listing.lanes = {{"native/avx2", {}}, {"native/scalar", {"--isa=scalar"}}};
    if (suite.name == "browser") listing.lanes = {{"chromium/simd", {}}};
    listing.lane = listing.lanes[lane_arguments.empty() ? 0 : 1].first;
    for (const char* name : {"dot", "relu", "sort"}) {
      Benchmark& b = listing.benchmarks.emplace_back();
      b.name = b.suite_name = name;
    }
    return listing;
  }
  Launch alone(const Task& task, std::int64_t round, Random&, const Meanwhile&) override {
    const std::string& lane = task.base_arm->listing.lane;
    if (round >= 0) launched.push_back(task.base.name + " " + lane);
    const double seconds = lane == "native/scalar" ? 5 : 1;
    now_ += std::chrono::milliseconds(100);
    Launch launch;
    launch.round = round;
    launch.lane = lane;
    launch.elapsed_ns = 100'000'000;
    launch.benchmarks = {task.base.name};
    launch.samples = {{series_of(task.base, lane), 1, {seconds, seconds}}};
    return launch;
  }
  std::array<Launch, 2> pair(const Task&, std::int64_t, Random&, const Meanwhile&) override { return {}; }
  Deadline now() const override { return now_; }

 private:
  Deadline now_ = {};
};

class Runs : public testing::Test {
 protected:
  Runs() {
    fs::create_directories(folder_.path + "/baselines");
    std::ofstream(folder_.path + "/bench.toml") << sample_bench_toml;
    std::ofstream(folder_.path + "/baselines/targets.toml") << sample_targets_toml;
    fs::current_path(folder_.path);
  }
  ~Runs() override { fs::current_path(before_); }
  RunResult run(const RunRequest& request = {}) {
    Tools tools{*store_, suites_, listener_};
    return run_alone(request, tools);
  }

  const fs::path before_ = fs::current_path();
  const TemporaryFolder folder_;
  const std::unique_ptr<Store> store_ = open_sqlite(folder_.path + "/x.db", Access::write);
  Suites suites_;
  Listener listener_;
};

TEST_F(Runs, MeasureWhatTargetsCompare) {
  const RunResult result = run();
  const std::set<std::string> measured(suites_.launched.begin(), suites_.launched.end());
  EXPECT_THAT(measured, testing::UnorderedElementsAre("dot native/avx2", "relu native/avx2", "relu native/scalar",
                                                      "sort native/avx2"))
      << "no target needs the browser";
  ASSERT_EQ(store_->sessions().size(), 1u);
  EXPECT_EQ(store_->sessions()[0].state, SessionState::done);
  EXPECT_TRUE(result.failures.empty());
  EXPECT_EQ(result.summaries.size(), 4u);
}

TEST_F(Runs, MeasureOnlyTheRequestedBenchmarks) {
  RunRequest request;
  request.measuring.filter = Filter({"sort"});
  run(request);
  EXPECT_EQ(std::set<std::string>(suites_.launched.begin(), suites_.launched.end()),
            std::set<std::string>{"sort native/avx2"});
}

TEST_F(Runs, DivideATimeLimitAmongAllBenchmarks) {
  RunRequest request;
  request.measuring.time_limit_s = 400;
  run(request);
  const auto launches_of = [&](const std::string& name) {
    return std::count(suites_.launched.begin(), suites_.launched.end(), name + " native/avx2");
  };
  EXPECT_GT(launches_of("dot"), 10);
  EXPECT_GT(launches_of("sort"), 10);
}

TEST_F(Runs, ContinueWithoutABrowser) {
  suites_.has_browser = false;
  const RunResult result = run();
  EXPECT_TRUE(result.failures.empty());
  ASSERT_EQ(result.findings.size(), 1u);
  EXPECT_EQ(result.findings[0].code, "W123");
}

}  // namespace
}  // namespace harness
