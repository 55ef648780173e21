// Simulates gates in which noise doesn't block. They must still fail for a slowdown, and only for that.
#include <gtest/gtest.h>

#include <algorithm>
#include <cmath>
#include <cstdio>

#include "harness/model/noisy.h"
#include "harness/validate/session.h"

namespace validate {
namespace {

const NoiseKind two_speeds = {.name = "two speeds", .slow_share = 0.5, .slow_size = 10};

double red_fraction(const std::vector<Benchmark>& benchmarks, std::uint64_t sessions) {
  std::size_t red = 0;
  for (std::uint64_t seed = 1; seed <= sessions; ++seed) {
    red += std::ranges::any_of(simulate(benchmarks, {.unsure_blocks = false}, seed), [](const Outcome& outcome) {
      const harness::Verdict& v = outcome.verdict;
      return v.verdict == harness::VerdictKind::slower ||
             (v.verdict == harness::VerdictKind::unsure && !is_too_noisy(v));
    });
  }
  return double(red) / double(sessions);
}

// Returns the fraction of sessions that are red. Each has five benchmarks, and the change affects one of them.
double red_fraction(const NoiseKind& kind, double spread, double change, std::uint64_t sessions) {
  std::vector<Benchmark> benchmarks(5, Benchmark{&kind, scale_of(kind, spread), 0});
  benchmarks[0].change = change;
  return red_fraction(benchmarks, sessions);
}

TEST(NoisySessions, AreOnlyRedForASlowdown) {
  double false_alarms = 0;
  for (const NoiseKind* kind : {&noise_kind("quiet"), &two_speeds}) {
    for (const double spread : {0.03, 0.1, 0.2}) false_alarms += red_fraction(*kind, spread, 0, 40) / 6;
    EXPECT_GE(red_fraction(*kind, 0.03, 0.1, 40), 0.95) << kind->name;
    EXPECT_GE(red_fraction(*kind, 0.2, 0.3, 40), 0.95) << kind->name;
  }
  EXPECT_LT(false_alarms, 0.005);
}

// The noise is 1 %, and a slow run takes 1.5, 3 or 10 times as long.
TEST(NoisySessions, AreSeldomRedForSlowRunsInBothVersions) {
  constexpr std::uint64_t sessions = 150;
  double red = 0;
  for (const double share : {0.02, 0.1, 0.25}) {
    for (const double factor : {1.5, 3.0, 10.0}) {
      const NoiseKind kind = {.name = "slow runs", .slow_share = share, .slow_size = std::log(factor) / 0.01};
      const double fraction = red_fraction(std::vector<Benchmark>(5, {&kind, 0.01, 0}), sessions);
      EXPECT_LE(fraction, 0.02) << share << " of the runs take " << factor << " times as long";
      red += fraction / 9;
    }
  }
  std::printf("red gates with slow runs in both versions: %.2f %%\n", 100 * red);
  EXPECT_LE(red, 0.01);
}

TEST(NoisySessions, AChangeWithinTheToleranceIsSeldomRed) {
  EXPECT_LE(red_fraction(noise_kind("quiet"), 0.03, 0.03, 100), 0.02);
  EXPECT_GE(red_fraction(noise_kind("quiet"), 0.01, 0.06, 40), 0.95);
}

// Prints the table of changes near the tolerance in docs/validation.md. scripts/weekly runs it.
TEST(NoisySessions, DISABLED_WeeklyNearTheTolerance) {
  for (const NoiseKind* kind : {&noise_kind("quiet"), &noise_kind("all of them"), &two_speeds}) {
    for (const double spread : {0.01, 0.02, 0.03}) {
      const double three = red_fraction(*kind, spread, 0.03, 500), four = red_fraction(*kind, spread, 0.04, 500),
                   six = red_fraction(*kind, spread, 0.06, 500);
      std::printf("%s, noise %g: +3 %% %g, +4 %% %g, +6 %% %g\n", std::string(kind->name).c_str(), spread, three, four,
                  six);
      EXPECT_LE(three, 0.02);
      EXPECT_GE(six, 0.95);
    }
  }
}

// Prints the table of docs/validation.md. scripts/weekly runs it.
TEST(NoisySessions, DISABLED_WeeklyTable) {
  for (const NoiseKind* kind : {&noise_kind("quiet"), &noise_kind("all of them"), &two_speeds}) {
    for (const double spread : {0.01, 0.03, 0.1, 0.2}) {
      const double equal = red_fraction(*kind, spread, 0, 1000), tenth = red_fraction(*kind, spread, 0.1, 300),
                   third = red_fraction(*kind, spread, 0.3, 300);
      std::printf("%s, noise %g: equal %g, +10 %% %g, +30 %% %g\n", std::string(kind->name).c_str(), spread, equal,
                  tenth, third);
      EXPECT_LE(equal, 0.005);
      EXPECT_GE(tenth, spread <= 0.1 ? 0.95 : 0);
      EXPECT_GE(third, 0.95);
    }
  }
}

}  // namespace
}  // namespace validate
