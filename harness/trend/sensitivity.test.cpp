#include "harness/trend/sensitivity.h"

#include <gtest/gtest.h>

#include <algorithm>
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

TEST(RecentStep, IsShownAsSoonWithAnEarlierLargeStepAsWithout) {
  constexpr std::size_t runs = 40;
  for (const std::size_t earlier : {0U, 4U, 15U, 30U}) {
    for (const std::size_t recent : {3U, 4U}) {
      std::mt19937_64 random(1);
      std::normal_distribution<double> noise(0, 0.03);
      int shown = 0;
      for (int i = 0; i < 50; ++i) {
        std::vector<double> values;
        for (std::size_t run = 0; run < runs; ++run)
          values.push_back((run < earlier ? 2 : run + recent < runs ? 1 : 1.6) * std::exp(noise(random)));
        const std::vector<Change> changes = find_changes(values);
        const auto is_recent = [&](const Change& c) { return c.kind == Class::step && c.position == runs - recent; };
        shown += std::ranges::any_of(changes, is_recent) || far_off_end(values, false, changes);
      }
      EXPECT_GE(shown, 49) << earlier << " " << recent;
    }
  }
}

TEST(RecentStep, IsFarOffIfItsRunsAreTooNoisyForAStep) {
  const std::vector<double> values = {160, 165, 175, 165, 180, 185, 175, 170, 80, 72,  69,  71, 71,
                                      75,  77,  69,  66,  69,  74,  68,  80,  69, 125, 122, 107};
  const std::vector<Change> changes = {{Class::step, 8, 8, 8, values.size(), 170, 71, -0.87, 0}};
  EXPECT_NEAR(far_off_end(values, false, changes).value_or(0), 0.72, 0.01);
  EXPECT_FALSE(far_off_end(std::span(values).first(22), false, changes));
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
