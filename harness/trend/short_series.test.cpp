#include "harness/trend/short_series.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cmath>
#include <random>

#include "harness/trend/changes.h"
#include "harness/trend/known_noise.h"

namespace trend {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

std::vector<std::size_t> steps(std::span<const double> values, std::optional<double> noise = {}) {
  std::vector<std::size_t> out;
  for (const Change& c : find_changes(values, noise)) {
    if (c.kind == Class::step) out.push_back(c.position);
  }
  return out;
}

// Returns a history with `processes` processes in each run, whose values vary by `noise`. Runs of the same code differ
// by `run_to_run_noise`.
harness::SeriesHistory history(std::span<const double> levels, std::size_t processes, double noise,
                               double run_to_run_noise, std::uint64_t seed) {
  std::mt19937_64 random(seed);
  std::normal_distribution<double> normal(0, 1);
  harness::SeriesHistory h;
  for (const double level : levels) {
    harness::Point p;
    p.started_ns = std::int64_t(h.points.size()) * 60'000'000'000;
    const double run = level * std::exp(run_to_run_noise * normal(random));
    for (std::size_t i = 0; i < processes; ++i) p.launches.push_back(run * std::exp(noise * normal(random)));
    std::vector<double> sorted = p.launches;
    std::sort(sorted.begin(), sorted.end());
    h.values.push_back((sorted[(processes - 1) / 2] + sorted[processes / 2]) / 2);
    h.points.push_back(std::move(p));
  }
  return h;
}

std::size_t count_detections(std::size_t count, const std::vector<double>& levels, double noise,
                             double run_to_run_noise) {
  std::size_t found = 0;
  for (std::uint64_t seed = 1; seed <= count; ++seed) {
    const harness::SeriesHistory h = history(levels, 6, noise, run_to_run_noise, seed);
    found += !steps(h.values, known_noise(h)).empty();
  }
  return found;
}

TEST(ShortSeries, ObviousStepsAreFound) {
  EXPECT_THAT(steps(std::vector{11.7, 11.8, 11.7, 11.6, 11.7, 39.2, 39.1, 39.4, 39.2, 39.0, 39.3}), ElementsAre(5u));
  EXPECT_THAT(steps(std::vector{39.2, 39.1, 39.3, 11.7, 11.8, 11.7}), ElementsAre(3u)) << "three on each side, faster";
  EXPECT_THAT(steps(std::vector{5., 5.1, 5., 4.9, 9., 9.1, 8.9, 9., 9.1, 5., 5.1, 5.}), ElementsAre(4u, 9u));
}

TEST(ShortSeries, AShortSpikeIsNotAStep) {
  EXPECT_THAT(steps(std::vector{5., 5.1, 5., 4.9, 9., 9.1, 8.9, 5., 5., 5.1, 5., 4.9}), IsEmpty());
  EXPECT_THAT(steps(std::vector{5., 5.1, 5., 4.9, 5., 5., 5.1, 5., 9., 9.1}), IsEmpty()) << "two may be a spike";
}

TEST(ShortSeries, AStepIsFoundAtEitherEndOfALongHistory) {
  std::mt19937_64 random(3);
  std::normal_distribution<double> normal(0, 0.01);
  std::vector<double> y;
  for (std::size_t i = 0; i < 80; ++i) y.push_back((i < 77 ? 100 : 140) * std::exp(normal(random)));
  EXPECT_THAT(steps(y), ElementsAre(77u));
  std::reverse(y.begin(), y.end());
  EXPECT_THAT(steps(y), ElementsAre(3u));
  for (std::size_t i = 40; i < 80; ++i) y[i] *= 0.5;
  EXPECT_THAT(steps(y), ElementsAre(3u, 40u)) << "beside one that the density sees";
}

TEST(ShortSeries, ASpikeCannotBorrowNeighbouringRuns) {
  std::vector<double> y = {100,   101,   99,   100.5, 99.5, 100.8, 99.3,  100.3, 199.8, 200.6,
                           199.1, 200.4, 99.7, 100.9, 99.4, 100.2, 100.1, 99.6,  100.5, 99.9};
  EXPECT_THAT(steps(y), IsEmpty()) << "four runs";
  y[12] = 200;
  EXPECT_THAT(steps(y), ElementsAre(8u, 13u)) << "five are a level";
}

// Adds one run at a time, starting with the first run after the change.
TEST(GrowingHistory, ADetectedStepStaysDetected) {
  constexpr std::size_t max_added_runs = 30;
  for (const std::size_t before : {5u, 6u, 8u, 12u, 17u, 20u, 21u, 30u, 60u}) {
    for (const double factor : {1.2, 1.5, 2.0, 1 / 1.2, 1 / 1.5, 1 / 2.0}) {
      for (const double noise : {0.002, 0.01, 0.02}) {
        SCOPED_TRACE(testing::Message() << before << " runs, then " << factor << " times as much, noise " << noise);
        std::mt19937_64 random(before);
        std::normal_distribution<double> normal(0, noise);
        std::vector<double> y;
        const auto run = [&](double level) { y.push_back(100 * level * std::exp(normal(random))); };
        for (std::size_t i = 0; i < before; ++i) run(1);
        std::size_t first_detected_after = 0;
        for (std::size_t after = 1; after <= max_added_runs; ++after) {
          run(factor);
          const std::vector<std::size_t> found = steps(y);
          if (first_detected_after == 0 && found.empty()) continue;
          if (first_detected_after == 0) first_detected_after = after;
          EXPECT_THAT(found, ElementsAre(before)) << after << " runs after it, found after " << first_detected_after;
        }
        EXPECT_TRUE(first_detected_after > 0 && first_detected_after <= 8) << first_detected_after;
        for (std::size_t i = 0; i < max_added_runs; ++i) run(1);
        EXPECT_THAT(steps(y), ElementsAre(before, before + max_added_runs));
      }
    }
  }
}

TEST(ShortSeries, ExactValuesHaveNoNoise) {
  const std::vector<double> bytes = {1000, 1000, 1000, 1010, 1010, 1010};
  EXPECT_THAT(steps(bytes, 0.0), ElementsAre(3u));
  EXPECT_THAT(steps(bytes), IsEmpty()) << "runs that differ by 1 % are nothing special where noise is possible";
}

// Checks the claims of docs/trend.md, with fewer series.
TEST(ShortSeries, DetectionRatesMatchTheManual) {
  EXPECT_GE(count_detections(200, {1, 1, 1, 1.4, 1.4, 1.4}, 0.01, 0), 198u);
  EXPECT_GE(count_detections(200, {1, 1, 1, 1, 1, 1.4, 1.4, 1.4, 1.4, 1.4}, 0.1, 0), 195u);
  EXPECT_GE(count_detections(200, {1, 1, 1, 1.1, 1.1, 1.1}, 0.01, 0), 190u) << "ten times the scatter of the processes";
}

TEST(ShortSeries, FalseAlarmsAreRareDespiteNoiseBetweenRuns) {
  for (const std::size_t points : {6, 8, 12, 20}) {
    for (const double run_to_run_noise : {0.0, 0.01, 0.1})
      EXPECT_LE(count_detections(300, std::vector<double>(points, 1.0), 0.01, run_to_run_noise), 4u)
          << points << " " << run_to_run_noise;
  }
}

TEST(KnownNoise, CombinesNoiseBetweenProcessesAndBetweenDays) {
  const std::vector<double> levels(20, 1.0);
  harness::SeriesHistory h = history(levels, 6, 0.05, 0.2, 1);
  EXPECT_NEAR(known_noise(h).value(), 1.25 * 0.05 / std::sqrt(6), 0.005) << "the runs differ by more; they tell it";
  h.points.back().started_ns = std::int64_t(100 * 86400e9);
  EXPECT_GT(known_noise(h).value(), 0.03);
  h.stored.series.exact = true;
  EXPECT_EQ(known_noise(h), 0.0);
  EXPECT_EQ(known_noise(history(levels, 1, 0.05, 0, 1)), std::nullopt) << "one process has no scatter";
  h = history(levels, 6, 0.05, 0, 1);
  h.points[3].launches[2] = 0;
  EXPECT_EQ(known_noise(h), std::nullopt);
}

}  // namespace
}  // namespace trend
