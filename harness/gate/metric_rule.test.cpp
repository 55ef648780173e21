#include "harness/gate/metric_rule.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <cmath>
#include <random>
#include <vector>

namespace gate {
namespace {

using harness::VerdictKind;

struct SimulatedMetrics {
  std::size_t count = 1;
  double base = 100, head = 100, noise = 1, least_change = 0;

  // Returns the verdicts of one gate, after as many pairs as the rule asks for.
  std::vector<harness::Verdict> gate(std::mt19937& random) const {
    std::student_t_distribution<double> scatter(4);
    const auto fill = [&](Contrast& values, std::size_t pairs) {
      while (values.base.size() < pairs) {
        values.base.push_back(base + noise * scatter(random));
        values.head.push_back(head + noise * scatter(random));
      }
    };
    const harness::Series series{
        .benchmark = "shop", .metric = "heap", .kind = harness::MetricKind::bytes, .primary = false};
    std::vector<MetricPairs> all(count, {.first = {series, {}, {}}, .least_change = least_change, .is_gated = true});
    for (MetricPairs& pairs : all) fill(pairs.first, 4);
    const auto suspects = std::size_t(std::ranges::count_if(all, is_metric_suspect));
    std::vector<harness::Verdict> verdicts;
    for (MetricPairs& pairs : all) {
      while (fresh_pairs_for_metric(pairs, suspects) > pairs.fresh.base.size())
        fill(pairs.fresh, fresh_pairs_for_metric(pairs, suspects));
      verdicts.push_back(decide(metric_evidence(pairs, suspects), {}, harness::today()));
    }
    return verdicts;
  }

  int gates_with(VerdictKind kind, int gates) const {
    std::mt19937 random(1);
    int found = 0;
    while (gates-- > 0)
      found += std::ranges::any_of(gate(random), [&](const auto& v) { return v.verdict == kind; }) ? 1 : 0;
    return found;
  }
};

TEST(MetricRule, ManyNoisyMetricsStayWithinHalfOfTheErrorRate) {
  for (const double noise : {3.0, 10.0})
    EXPECT_LE((SimulatedMetrics{.count = 30, .noise = noise}.gates_with(VerdictKind::slower, 600)), 3);
}

TEST(MetricRule, TwiceTheToleranceIsFound) {
  const SimulatedMetrics worse{.head = 110, .noise = 2};
  EXPECT_GE(worse.gates_with(VerdictKind::slower, 300), 294);
  EXPECT_EQ(worse.gates_with(VerdictKind::same, 300), 0);
}

TEST(MetricRule, AQuietMetricNeedsNoFurtherPair) {
  std::mt19937 random(1);
  for (const harness::Verdict& v : SimulatedMetrics{.count = 50, .noise = 0.1}.gate(random)) {
    EXPECT_EQ(v.verdict, VerdictKind::same);
    EXPECT_EQ(v.pairs, 4);
  }
}

TEST(MetricRule, NearZeroOnlyTheLeastChangeCounts) {
  for (const double base : {-5.0, 0.0, 5.0}) {
    EXPECT_EQ((SimulatedMetrics{.base = base, .head = 30, .least_change = 100}.gates_with(VerdictKind::same, 50)), 50);
    EXPECT_EQ((SimulatedMetrics{.base = base, .head = 200, .least_change = 100}.gates_with(VerdictKind::slower, 50)),
              50);
  }
}

}  // namespace
}  // namespace gate
