#include "harness/pairing/affordable.h"

#include <algorithm>
#include <map>
#include <numeric>

namespace harness {

std::vector<bool> affordable(std::span<const double> costs_s, double left_s, std::span<const double> urgent) {
  std::vector<Cost> costs;
  for (std::size_t i = 0; i < costs_s.size(); ++i)
    costs.push_back({.own_s = costs_s[i], .launch = i, .urgent = urgent.empty() ? 0 : urgent[i]});
  return affordable_together(costs, left_s);
}

std::vector<bool> affordable_together(std::span<const Cost> costs, double left_s, bool begins_one) {
  std::map<std::size_t, double> sizes, started_s;  // by launch
  for (const Cost& cost : costs) ++sizes[cost.launch];
  std::vector<double> shares_s;
  for (const Cost& cost : costs) shares_s.push_back(cost.own_s + cost.start_s / sizes[cost.launch]);
  std::vector<std::size_t> order(costs.size());
  std::iota(order.begin(), order.end(), std::size_t{0});
  std::stable_sort(order.begin(), order.end(), [&](std::size_t a, std::size_t b) {
    return costs[a].urgent != costs[b].urgent ? costs[a].urgent > costs[b].urgent : shares_s[a] < shares_s[b];
  });
  std::vector<bool> chosen(costs.size(), false);
  bool has_chosen_any = false;
  for (const std::size_t i : order) {
    double& started = started_s[costs[i].launch];
    const double extra_s = costs[i].own_s + std::max(0.0, costs[i].start_s - started);
    if (extra_s > left_s) continue;
    left_s -= extra_s;
    started = std::max(started, costs[i].start_s);
    chosen[i] = has_chosen_any = true;
  }
  if (!has_chosen_any && begins_one && !order.empty()) {
    const auto cheapest =
        std::ranges::min_element(costs, {}, [](const Cost& cost) { return cost.own_s + cost.start_s; });
    chosen[costs[order[0]].urgent > 0 ? order[0] : std::size_t(cheapest - costs.begin())] = true;
  }
  return chosen;
}

}  // namespace harness
