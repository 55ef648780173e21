#include "harness/record/plan_for_targets.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <iterator>
#include <set>

#include "harness/model/platforms.h"
#include "harness/versions/target_suites.h"

namespace harness {
namespace {

// Whether the task runs on its suite's default platform.
bool uses_default_platform(const Task& task) { return task.base_arm->lane_arguments.empty(); }

// A web page's clock has a resolution of 5 microseconds, so the latencies that a benchmark measures itself may be 0
// there.
bool needs_finer_clock(const Task& task) {
  return is_browser_platform(task.base_arm->listing.lane) &&
         std::ranges::any_of(task.base.metrics,
                             [](const MetricInfo& metric) { return metric.kind == MetricKind::time; });
}

struct OfferedPlaces {
  std::vector<budget::Place> all = {};
  std::set<std::string> best = {};         // the default platforms of the project's own suites
  std::set<std::string> for_targets = {};  // the platforms of suites that exist only for targets
};

OfferedPlaces offered_places(std::span<const budget::Budget> targets, std::span<const Task> offered) {
  OfferedPlaces places;
  for (const Task& task : offered) {
    const bool is_named =
        uses_default_platform(task) && std::ranges::count(targets, task.base.name, &budget::Budget::benchmark) > 0;
    const bool is_target_only = is_for_targets(task.base_arm->suite);
    if (!is_on_demand(task) || is_named) places.all.push_back(place_of_task(task));
    if (uses_default_platform(task) && !is_target_only) places.best.insert(task.base_arm->listing.lane);
    if (is_target_only) places.for_targets.insert(task.base_arm->listing.lane);
  }
  return places;
}

std::vector<budget::Place> places_on(const std::set<std::string>& lanes, std::vector<budget::Place> places) {
  std::erase_if(places, [&](const budget::Place& place) { return !lanes.contains(place.lane); });
  return places;
}

// Returns the values and ratios that a target or chart row needs. The project's own side of each is chosen from `own`.
std::vector<Need> needs_at(const budget::Budget& b, const std::vector<budget::Place>& own,
                           const std::vector<budget::Place>& offered, bool is_for_chart) {
  std::vector<Need> needs;
  const bool compares = !budget::compared_with(b).empty(), has_bound = b.bound.find('=') != std::string::npos;
  const std::vector<budget::Place> places = budget::places_of(b, own, offered);
  for (std::size_t i = 0; i < places.size(); i += compares ? 2 : 1) {
    needs.push_back({places[i], compares ? std::optional(places[i + 1]) : std::nullopt, is_for_chart,
                     b.across.empty() ? "" : b.section,
                     budget::split_at_parameter(places[i].benchmark, b.across).first});
    const budget::Place bound = has_bound ? budget::arm_of(places[i], b.bound) : places[i];
    if (bound != places[i] && std::ranges::count(offered, bound) > 0)
      needs.push_back({.own = places[i], .other = bound, .is_for_chart = is_for_chart, .is_bound = true});
  }
  return needs;
}

}  // namespace

budget::Place place_of_task(const Task& task) { return {task.base.name, task.base.impl, task.base_arm->listing.lane}; }

bool is_on_demand(const Task& task) { return std::ranges::count(task.base.tags, "on-demand") > 0; }

bool has_own_history(const Task& task) {
  return task.base.impl == own_impl && uses_default_platform(task) && !is_for_targets(task.base_arm->suite);
}

std::vector<Need> needs_of(std::span<const budget::Budget> targets, std::span<const budget::Budget> chart_rows,
                           std::span<const Task> offered) {
  const OfferedPlaces places = offered_places(targets, offered);
  const std::vector<budget::Place> on_default_platforms = places_on(places.best, places.all);
  std::vector<Need> needs;
  for (const budget::Budget& target : targets) {
    if (target.benchmark.empty()) continue;
    std::vector<Need> found = needs_at(target, on_default_platforms, places.all, false);
    if (found.empty()) found = needs_at(target, places.all, places.all, false);
    std::ranges::move(found, std::back_inserter(needs));
  }
  std::set<std::string> chart_lanes = places.best;
  for (const Need& need : needs) {
    for (const std::string& lane : {need.own.lane, need.other.value_or(need.own).lane}) {
      if (places.for_targets.contains(lane)) chart_lanes.insert(lane);
    }
  }
  std::vector<budget::Place> on_chart_lanes = places_on(chart_lanes, places.all);
  for (const Task& task : offered) {
    if (needs_finer_clock(task)) std::erase(on_chart_lanes, place_of_task(task));
  }
  for (const budget::Budget& row : chart_rows)
    std::ranges::move(needs_at(row, on_chart_lanes, places.all, true), std::back_inserter(needs));
  return needs;
}

}  // namespace harness
