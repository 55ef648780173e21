#include "harness/record/shared_code.h"

#include <algorithm>
#include <deque>
#include <map>
#include <string>
#include <tuple>
#include <utility>

namespace harness {
namespace {

// Orders the indices below `count`: the last, the first, the middle, the middles of both halves, and so on.
std::vector<std::size_t> bisection_order(std::size_t count) {
  std::vector<std::size_t> order = {count - 1};
  if (count > 1) order.push_back(0);
  std::deque<std::pair<std::size_t, std::size_t>> gaps = {{0, count - 1}};
  while (!gaps.empty()) {
    const auto [first, last] = gaps.front();
    gaps.pop_front();
    if (last - first < 2) continue;
    const std::size_t middle = first + (last - first) / 2;
    order.push_back(middle);
    gaps.emplace_back(first, middle);
    gaps.emplace_back(middle, last);
  }
  return order;
}

}  // namespace

std::size_t share_launches(std::vector<TimedTask>& tasks, std::int64_t exempt_session) {
  std::map<std::tuple<std::string, std::string, std::string, std::string>, std::vector<TimedTask*>> by_code;
  std::size_t unknown = 0;
  for (TimedTask& t : tasks) {
    unknown += t.code.empty();
    if (!t.code.empty())
      by_code[{t.task.base_arm->listing.lane, t.task.base.impl, t.task.base.name, t.code}].push_back(&t);
  }
  for (auto& [key, same_code] : by_code) {
    std::erase_if(same_code, [&](const TimedTask* t) { return t->session == exempt_session; });
    if (same_code.empty()) continue;
    const std::vector<std::size_t> order = bisection_order(same_code.size());
    // Every commit keeps at least one launch, because `trend` would miss changes with fewer points.
    const std::int64_t turns = std::min(std::int64_t(order.size()), usual_launches);
    for (std::size_t i = 0; i < order.size(); ++i) {
      same_code[order[i]]->turn = std::int64_t(i) % turns;
      same_code[order[i]]->turns = turns;
    }
  }
  return by_code.size() + unknown;
}

void fit_turns(std::vector<TimedTask>& tasks, std::int64_t rounds) {
  for (TimedTask& t : tasks) {
    t.turns = std::min(t.turns, rounds);
    t.turn %= t.turns;
  }
}

}  // namespace harness
