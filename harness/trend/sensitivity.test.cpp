#include "harness/trend/sensitivity.h"

#include <gtest/gtest.h>

#include <cmath>
#include <random>

#include "harness/trend/summary_text.h"

namespace trend {
namespace {

bool could_hide_a_change(std::span<const double> values) {
  return could_miss_large_change(values, {}, find_changes(values));
}

std::vector<double> noisy_run_values(std::size_t n, double spread, std::uint64_t seed = 1) {
  std::mt19937_64 random(seed);
  std::normal_distribution<double> normal(0, spread);
  std::vector<double> out;
  for (std::size_t i = 0; i < n; ++i) out.push_back(100 * std::exp(normal(random)));
  return out;
}

TEST(NoisyHistory, QuietHistoriesHideNothing) {
  for (const std::size_t n : {6u, 9u, 10u, 20u, 60u, 500u}) {
    for (std::uint64_t seed = 1; seed <= 20; ++seed)
      EXPECT_FALSE(could_hide_a_change(noisy_run_values(n, 0.01, seed))) << n << ' ' << seed;
  }
}

TEST(NoisyHistory, AFewNoisyRunsCanHideADoubling) {
  const std::vector<double> values = {100, 131, 94, 240, 172, 215};
  ASSERT_TRUE(find_changes(values).empty());
  EXPECT_TRUE(could_hide_a_change(values));
  for (const std::size_t n : {6u, 10u, 20u, 60u}) EXPECT_TRUE(could_hide_a_change(noisy_run_values(n, 0.4))) << n;
}

TEST(NoisyHistory, ADetectedChangeIsNotHidden) {
  std::vector<double> values = noisy_run_values(12, 0.01);
  for (std::size_t i = 7; i < values.size(); ++i) values[i] *= 0.75;
  ASSERT_FALSE(find_changes(values).empty());
  EXPECT_FALSE(could_hide_a_change(values));
  EXPECT_FALSE(could_hide_a_change(std::vector<double>(12, 5.0))) << "sizes never differ";
}

TEST(NoisyHistory, TheHeadlineMentionsNoisyBenchmarks) {
  ScanResult scan;
  for (const char* name : {"a", "b"}) {
    scan.histories.emplace_back();
    scan.histories.back().stored.series.benchmark = name;
  }
  EXPECT_EQ(headline(scan, {}), "No benchmark is slower");
  scan.noisy = {"b"};
  EXPECT_EQ(headline(scan, {}), "1 of 2 benchmarks is too noisy to tell; no other is slower");
  scan.noisy = {"a", "b"};
  EXPECT_EQ(headline(scan, {}), "The runs differ too much to tell whether a benchmark is slower");
  EXPECT_EQ(grounds(scan, {}).at(0),
            "a and 1 other benchmark could take a third longer without showing it: measure more runs, or on a quieter "
            "machine.");
}

}  // namespace
}  // namespace trend
