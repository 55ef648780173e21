#include "harness/record/plan_for_targets.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <set>

namespace harness {
namespace {

using testing::ElementsAre;
using testing::UnorderedElementsAre;

struct Platforms {
  Arm native{.suite = {.name = "native"}, .listing = {}, .lane_arguments = {}};
  Arm scalar{.suite = {.name = "native"}, .listing = {}, .lane_arguments = {"--isa=scalar"}};
  Arm browser{.suite = {.name = "browser", .tags = {"targets"}}, .listing = {}, .lane_arguments = {}};
  std::vector<Task> offered;

  Platforms() {
    native.listing.lane = "native/avx2", scalar.listing.lane = "native/scalar", browser.listing.lane = "chromium/simd";
    for (const Arm* arm : {&native, &scalar, &browser}) {
      for (const char* name : {"dot", "relu", "huge", "agents"}) {
        Task& task = offered.emplace_back();
        task.base_arm = arm;
        task.base.name = name;
        if (task.base.name == "huge") task.base.tags = {"on-demand"};
      }
    }
  }
};

budget::Budget target(const std::string& id, const std::string& benchmark, int tier) {
  budget::Budget b;
  b.id = id;
  b.benchmark = benchmark;
  b.tier = tier;
  return b;
}

std::set<std::string> needed(const std::vector<budget::Budget>& targets, const Platforms& platforms) {
  std::set<std::string> names;
  for (const Need& need : needs_of(targets, {}, platforms.offered)) {
    for (const budget::Place& place : {need.own, need.other.value_or(need.own)})
      names.insert(place.benchmark + " " + place.lane);
  }
  return names;
}

TEST(PlanForTargets, AddsOnlyComparedPlatforms) {
  const Platforms platforms;
  std::vector<budget::Budget> targets = {target("quick", "relu", 1), target("vectors", "dot", 2)};
  targets[1].versus = "lane=native/scalar";
  EXPECT_THAT(needed(targets, platforms),
              UnorderedElementsAre("relu native/avx2", "dot native/avx2", "dot native/scalar"));
}

TEST(PlanForTargets, StartsABrowserOnlyForBenchmarksComparedWithIt) {
  const Platforms platforms;
  std::vector<budget::Budget> targets = {target("alike", "d*", 1)};
  targets[0].differs_from = "lane=chromium/simd";
  targets[0].lane = "native/avx2";
  EXPECT_THAT(needed(targets, platforms), UnorderedElementsAre("dot native/avx2", "dot chromium/simd"));
}

TEST(PlanForTargets, ChartsUseABrowserOnlyIfATargetNeedsIt) {
  Platforms platforms;
  const std::vector<budget::Budget> rows = {target("row", "agents", 3)};
  std::vector<budget::Budget> targets = {target("alike", "dot", 1)};
  const auto chart_lanes = [&] {
    std::vector<std::string> lanes;
    for (const Need& need : needs_of(targets, rows, platforms.offered)) {
      if (need.is_for_chart) lanes.push_back(need.own.lane);
    }
    return lanes;
  };
  targets[0].versus = "lane=native/scalar";
  EXPECT_THAT(chart_lanes(), ElementsAre("native/avx2"));
  targets[0].versus = "lane=chromium/simd";
  EXPECT_THAT(chart_lanes(), ElementsAre("native/avx2", "chromium/simd"));
  platforms.offered.back().base.metrics = {{.name = "latency_p50_ns", .kind = MetricKind::time}};
  EXPECT_THAT(chart_lanes(), ElementsAre("native/avx2")) << "a page's clock is too coarse";
}

TEST(PlanForTargets, IncludesOnDemandBenchmarksByNameButNotByPattern) {
  const Platforms platforms;
  EXPECT_THAT(needed({target("size", "huge", 3)}, platforms), ElementsAre("huge native/avx2"));
  EXPECT_EQ(needed({target("all", "*", 3)}, platforms).size(), 3u);
}

}  // namespace
}  // namespace harness
