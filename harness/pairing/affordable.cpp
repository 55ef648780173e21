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
  std::map<std::size_t, double> launch_sizes, paid_start_s;  // by launch
  for (const Cost& cost : costs) ++launch_sizes[cost.launch];
  std::vector<double> amortised_s;
  for (const Cost& cost : costs) amortised_s.push_back(cost.own_s + cost.start_s / launch_sizes[cost.launch]);
  std::vector<std::size_t> order(costs.size());
  std::iota(order.begin(), order.end(), std::size_t{0});
  std::stable_sort(order.begin(), order.end(), [&](std::size_t a, std::size_t b) {
    return costs[a].urgent != costs[b].urgent ? costs[a].urgent > costs[b].urgent : amortised_s[a] < amortised_s[b];
  });
  std::vector<bool> chosen(costs.size(), false);
  bool has_chosen_any = false;
  for (const std::size_t i : order) {
    double& paid_s = paid_start_s[costs[i].launch];
    const double extra_s = costs[i].own_s + std::max(0.0, costs[i].start_s - paid_s);
    if (extra_s > left_s) continue;
    left_s -= extra_s;
    paid_s = std::max(paid_s, costs[i].start_s);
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
