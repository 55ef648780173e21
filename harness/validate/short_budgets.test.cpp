// Simulates gates whose budget ends at a random moment. They must use the pairs that they got, and still seldom err.
#include <gtest/gtest.h>

#include <algorithm>
#include <cstdio>

#include "harness/validate/session.h"

namespace validate {
namespace {

struct ShortGateCounts {
  std::size_t gates = 0, slower = 0;
  std::size_t with_eight_pairs = 0, slower_with_eight_pairs = 0;  // These count the first benchmark.
  std::size_t cut_short = 0, slower_if_cut_short = 0;             // The same, without a finished confirmation.

  static double fraction(std::size_t part, std::size_t all) { return double(part) / double(all); }
};

// The change affects the first benchmark. The budget suffices for 2 to 30 pairs of each.
ShortGateCounts simulate_short_gates(const NoiseKind& kind, double spread, double change, std::size_t count,
                                     std::uint64_t gates) {
  std::vector<Benchmark> benchmarks(count, Benchmark{&kind, scale_of(kind, spread), 0});
  benchmarks[0].change = change;
  Random random(1);
  ShortGateCounts counts{.gates = gates};
  for (std::uint64_t seed = 1; seed <= gates; ++seed) {
    const double budget_s = pair_s * double(count) * std::uniform_real_distribution<>(2, 30)(random);
    const std::vector<Outcome> outcomes =
        simulate(benchmarks, {.time_limit_s = budget_s, .unsure_blocks = false}, seed);
    const auto is_slower = [](const Outcome& one) { return one.verdict.verdict == harness::VerdictKind::slower; };
    counts.slower += std::ranges::any_of(outcomes, is_slower) ? 1 : 0;
    const Outcome& first = outcomes[0];
    if (first.pairs + first.fresh < 8) continue;
    ++counts.with_eight_pairs;
    counts.slower_with_eight_pairs += is_slower(first) ? 1 : 0;
    if (first.verdict.confirmed.value_or(false)) continue;
    ++counts.cut_short;
    counts.slower_if_cut_short += is_slower(first) ? 1 : 0;
  }
  return counts;
}

TEST(ShortBudgets, SeldomFailWithoutAChange) {
  for (const double spread : {0.03, 0.2})
    EXPECT_LE(simulate_short_gates(noise_kind("quiet"), spread, 0, 3, 200).slower, 2u) << spread;
}

TEST(ShortBudgets, FailForASlowdownThatGotEightPairs) {
  const ShortGateCounts counts = simulate_short_gates(noise_kind("quiet"), 0.03, 0.18, 1, 400);
  EXPECT_GE(counts.cut_short, 10u);
  EXPECT_GE(counts.fraction(counts.slower_if_cut_short, counts.cut_short), 0.95);
}

// Prints the table of short budgets in docs/validation.md. scripts/weekly runs it.
TEST(ShortBudgets, DISABLED_WeeklyTable) {
  const NoiseKind two_speeds = {.name = "two speeds", .slow_share = 0.5, .slow_size = 10};
  for (const NoiseKind* kind : {&noise_kind("quiet"), &noise_kind("all of them"), &two_speeds}) {
    for (const std::size_t benchmarks : {1, 5, 30}) {
      std::printf("%s, %zu benchmarks:", std::string(kind->name).c_str(), benchmarks);
      const std::uint64_t gates = benchmarks == 1 ? 3000 : benchmarks == 5 ? 1000 : 300;
      for (const double spread : {0.03, 0.1, 0.2}) {
        const ShortGateCounts equal = simulate_short_gates(*kind, spread, 0, benchmarks, gates);
        std::printf(" equal at %g: %zu of %zu;", spread, equal.slower, equal.gates);
        EXPECT_LE(equal.fraction(equal.slower, equal.gates), 0.01);
      }
      const ShortGateCounts small = simulate_short_gates(*kind, 0.03, 0.03, benchmarks, gates);
      const ShortGateCounts large = simulate_short_gates(*kind, 0.03, 0.18, benchmarks, gates);
      std::printf(" +3 %%: %zu of %zu; +18 %%: %zu of %zu, unconfirmed %zu of %zu\n", small.slower, small.gates,
                  large.slower_with_eight_pairs, large.with_eight_pairs, large.slower_if_cut_short, large.cut_short);
      EXPECT_LE(small.fraction(small.slower, small.gates), 0.02);
      EXPECT_GE(large.fraction(large.slower_with_eight_pairs, large.with_eight_pairs), 0.95);
    }
  }
}

}  // namespace
}  // namespace validate
