#include "harness/compare/shard_assignment.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <numeric>
#include <tuple>

#include "harness/support/error.h"

namespace harness {
namespace {

constexpr int max_sessions_for_costs = 20;
constexpr std::size_t max_shard_count = 1000;

using SeriesKey = std::tuple<std::string, std::string, std::string>;  // benchmark, lane, implementation

// Returns the seconds that each benchmark took in the newest comparison that measured it.
std::map<SeriesKey, double> earlier_costs(Store& store, std::int64_t before_ns) {
  std::map<SeriesKey, double> costs;
  const std::vector<Session> all = store.sessions();
  int left = max_sessions_for_costs;
  for (auto s = all.rbegin(); s != all.rend() && left > 0; ++s) {
    if (!s->base || s->kind == SessionKind::confirm || s->started_ns >= before_ns) continue;
    --left;
    std::map<SeriesKey, double> session_costs;
    for (const Launch& launch : store.launches(s->id)) {
      for (const std::string& name : launch.benchmarks)
        session_costs[{name, launch.lane, launch.impl}] += double(launch.elapsed_ns) * 1e-9;
    }
    costs.merge(session_costs);
  }
  return costs;
}

}  // namespace

Shard parse_shard(const std::string& text) {
  const std::size_t slash = text.find('/');
  const auto number = [](const std::string& digits) {
    const bool is_number =
        !digits.empty() && digits.size() < 5 && digits.find_first_not_of("0123456789") == std::string::npos;
    return is_number ? std::size_t(std::stoul(digits)) : 0;
  };
  const Shard shard = {number(text.substr(0, slash)), slash == std::string::npos ? 0 : number(text.substr(slash + 1))};
  if (shard.number == 0 || shard.number > shard.of || shard.of > max_shard_count) {
    throw Error(Exit::usage,
                fmt::format("'{}': expected the number of a part and how many there are, such as 2/5", text));
  }
  return shard;
}

std::vector<Task> remove_other_shards(std::vector<Task>& tasks, const Shard& shard, Store& store, const Build& head) {
  const std::int64_t before_ns = head.commit_time_s ? *head.commit_time_s * 1'000'000'000 : INT64_MAX;
  const std::map<SeriesKey, double> costs = earlier_costs(store, before_ns);
  const double sum =
      std::accumulate(costs.begin(), costs.end(), 0.0, [](double s, const auto& cost) { return s + cost.second; });
  const double mean_cost = costs.empty() ? 1 : sum / double(costs.size());
  struct Item {
    double cost;
    SeriesKey key;
    std::size_t task;
  };
  std::vector<Item> items;
  for (std::size_t i = 0; i < tasks.size(); ++i) {
    const SeriesKey key = {tasks[i].base.name, tasks[i].base_arm->listing.lane, tasks[i].base.impl};
    const auto known = costs.find(key);
    items.push_back({known == costs.end() ? mean_cost : known->second, key, i});
  }
  // Assign the longest benchmark first, each to the shard with the least work (Graham 1969).
  std::sort(items.begin(), items.end(),
            [](const Item& l, const Item& r) { return std::tie(r.cost, l.key) < std::tie(l.cost, r.key); });
  std::vector<double> shard_costs(shard.of);
  std::vector<bool> is_ours(tasks.size());
  for (const Item& item : items) {
    const auto lightest = std::min_element(shard_costs.begin(), shard_costs.end());
    *lightest += item.cost;
    is_ours[item.task] = std::size_t(lightest - shard_costs.begin()) + 1 == shard.number;
  }
  std::vector<Task> ours, others;
  for (std::size_t i = 0; i < tasks.size(); ++i) (is_ours[i] ? ours : others).push_back(tasks[i]);
  tasks = std::move(ours);
  return others;
}

}  // namespace harness
