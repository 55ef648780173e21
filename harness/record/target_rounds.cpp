#include "harness/record/target_rounds.h"

#include <algorithm>
#include <functional>

#include "harness/model/platforms.h"
#include "harness/targets/undecided_places.h"

namespace harness {
namespace {

constexpr std::int64_t chart_rounds = 6;  // for the quick ratios of a chart; the fewest that give an exact interval
constexpr std::int64_t line_chart_rounds = 9;  // With this many, an interval leaves out an outlier on each side.
constexpr std::int64_t max_rounds_per_quantity = 24;
// The longer a round of a quantity takes, the fewer it gets, so that a few slow ones don't take most of a run.
constexpr double quick_ratio_s = 0.3, slow_launch_s = 0.5, costly_launch_s = 1.5, costly_history_s = 5;

// Undecided targets get a quarter of what the usual rounds took, but at least 10 s and at most a minute.
double extra_time_s(double usual_s) { return std::clamp(usual_s / 4, 10.0, 60.0); }
constexpr double max_extra_time_of_others_s = 20;  // Only must-haves may use more of it.

}  // namespace

TargetRounds::TargetRounds(std::span<const budget::Budget> targets, std::span<const Need> needs,
                           std::vector<RoundTask>& tasks)
    : targets_(targets), tasks_(tasks) {
  for (std::size_t i = 0; i < tasks.size(); ++i) positions_[place_of_task(tasks[i].task)] = i;
  for (const Need& need : needs) {
    RoundRequest request{positions_.at(need.own)};
    if (need.other) request.other = positions_.at(*need.other);
    if (need.is_bound) tasks_[positions_.at(need.other.value_or(need.own))].is_bound = true;
    for (const std::size_t i : request.members()) {
      const Task& task = tasks_[i].task;
      tasks_[i].has_history = has_own_history(task) && !is_on_demand(task) && !has_exact_value(task);
      if (tasks_[i].has_history) quantity_for({i});
    }
    Quantity& quantity = quantity_for(request);
    quantity.is_for_chart |= need.is_for_chart;
    quantity.is_for_target |= !need.is_for_chart;
    if (!need.line_chart.empty() && !has_browser(request)) join_line_chart(need, quantity.request);
  }
}

// One pair serves a ratio and its inverse.
TargetRounds::Quantity& TargetRounds::quantity_for(const RoundRequest& request) {
  const std::size_t other = request.other.value_or(request.own);
  return quantities_.try_emplace(std::minmax(request.own, other), Quantity{request}).first->second;
}

// Each platform of a chart has its own group. Charts that share a point share their group, too.
void TargetRounds::join_line_chart(const Need& need, const RoundRequest& request) {
  const std::size_t first = first_points_.try_emplace({need.line_chart, need.own.lane}, request.own).first->second;
  const std::size_t group = tasks_[first].chart_group != 0 ? tasks_[first].chart_group : first + 1;
  for (const std::size_t i : request.members()) {
    tasks_[i].x = need.x;
    const std::size_t earlier_group = std::exchange(tasks_[i].chart_group, group);
    for (RoundTask& task : tasks_) {
      if (earlier_group != 0 && task.chart_group == earlier_group) task.chart_group = group;
    }
  }
}

// The points of a chart all get the same number of rounds, because only whole rounds can be compared.
bool TargetRounds::is_quick_line_chart(std::size_t group) const {
  double excess_s = 0;
  for (const RoundTask& task : tasks_) excess_s += task.chart_group == group ? task.launch_s - quick_ratio_s : 0;
  return group != 0 && excess_s < 0;
}

bool TargetRounds::has_browser(const RoundRequest& request) const {
  return std::ranges::any_of(request.members(),
                             [&](std::size_t i) { return is_browser_platform(tasks_[i].task.base_arm->listing.lane); });
}

double TargetRounds::cost_s(const RoundRequest& request) const {
  return tasks_[request.own].launch_s + (request.other ? tasks_[*request.other].launch_s : 0);
}

// Few benchmarks are left to share a process after the usual rounds, so the process's start-up time counts, too.
double TargetRounds::deciding_cost_s(const RoundRequest& request) const {
  double start_s = 0;
  for (const std::size_t i : request.members()) start_s = std::max(start_s, tasks_[i].task.base_arm->listing.start_s);
  return cost_s(request) + start_s;
}

std::int64_t TargetRounds::rounds_done(const Quantity& q) const {
  return q.request.other ? q.pairs : tasks_[q.request.own].taken;
}

std::int64_t TargetRounds::min_rounds(const Quantity& q) const {
  const RoundTask& own = tasks_[q.request.own];
  const double round_s = cost_s(q.request);
  if (has_exact_value(own.task)) return 1;
  if (has_browser(q.request)) return q.is_for_target ? usual_rounds : 2;
  if (q.is_for_chart && is_quick_line_chart(own.chart_group)) return line_chart_rounds;
  const bool is_only_a_bar = q.is_for_chart && !q.is_for_target && own.chart_group == 0;
  const double max_usual_s = is_only_a_bar ? slow_launch_s : own.has_history ? costly_history_s : costly_launch_s;
  if (!q.request.other) return round_s < max_usual_s ? usual_rounds : 2;
  // A slow baseline is called once. The launches of our own implementation show how much such a value varies.
  // They don't show that for a bound, which a busy host slows much less.
  const RoundTask& other = tasks_[*q.request.other];
  const double costly_s = other.is_bound && q.is_for_target ? costly_history_s : costly_launch_s;
  if (round_s >= costly_s && !other.has_history) return 1;
  return q.is_for_chart && round_s < quick_ratio_s ? chart_rounds : usual_rounds;
}

std::vector<RoundRequest> TargetRounds::undecided_requests(bool only_must_haves) const {
  const budget::Sources sources = values_.sources();
  std::vector<RoundRequest> requests;
  for (const budget::Budget& target : targets_) {
    if (target.benchmark.empty() || (only_must_haves && target.tier != must_have)) continue;
    const std::string arm = budget::compared_with(target);
    for (const budget::Place& place : budget::undecided_places(target, sources)) {
      RoundRequest& request = requests.emplace_back(RoundRequest{positions_.at(place)});
      if (!arm.empty()) request.other = positions_.at(budget::arm_of(place, arm));
    }
  }
  return requests;
}

std::vector<RoundRequest> TargetRounds::usual_requests(std::int64_t round, std::int64_t fixed_rounds) const {
  const bool may_stop_early = round >= usual_rounds && fixed_rounds == 0;
  std::set<std::size_t> undecided;
  for (const RoundRequest& request : may_stop_early ? undecided_requests(false) : std::vector<RoundRequest>())
    undecided.insert({request.own, request.other.value_or(request.own)});
  std::vector<RoundRequest> requests;
  for (const auto& [key, q] : quantities_) {
    // A slow value needs no third launch if two have decided its targets. The points of a line chart need their
    // intervals.
    const bool is_slow_value = q.is_for_target && !q.request.other && tasks_[q.request.own].chart_group == 0 &&
                               cost_s(q.request) >= slow_launch_s;
    const bool is_decided = may_stop_early && rounds_done(q) >= 2 && !undecided.contains(q.request.own);
    const bool has_enough = rounds_done(q) >= (fixed_rounds > 0 ? fixed_rounds : min_rounds(q));
    if (can_measure(q.request, tasks_) && !has_enough && !(is_slow_value && is_decided)) requests.push_back(q.request);
  }
  return requests;
}

std::vector<TargetRounds::Quantity*> TargetRounds::deciding_quantities(double left_s, bool only_must_haves) {
  std::vector<Quantity*> found;
  for (const RoundRequest& request : undecided_requests(only_must_haves)) {
    Quantity& q = quantity_for(request);  // This adds a ratio whose halves were only measured for other targets.
    const bool is_affordable = rounds_done(q) < max_rounds_per_quantity && deciding_cost_s(request) <= left_s;
    if (can_measure(request, tasks_) && is_affordable && std::ranges::count(found, &q) == 0) found.push_back(&q);
  }
  return found;
}

// Each undecided quantity gets about the same time, so that a slow one can't use up the time of many quick ones.
std::vector<RoundRequest> TargetRounds::deciding_requests(double elapsed_s, double limit_s) {
  constexpr double allowance_step_s = 1, quick_share_s = 3;
  if (!extra_time_) extra_time_ = {elapsed_s, limit_s > 0 ? limit_s : elapsed_s + extra_time_s(elapsed_s)};
  ExtraTime& extra = *extra_time_;
  std::vector<Quantity*> open = deciding_quantities(extra.end_s - elapsed_s, true);
  if (open.empty()) {
    if (limit_s == 0) extra.end_s = std::min(extra.end_s, extra.begin_s + max_extra_time_of_others_s);
    open = deciding_quantities(extra.end_s - elapsed_s, false);
  }
  const auto spent_after_next_s = [&](const Quantity* q) { return q->extra_s + deciding_cost_s(q->request); };
  // Quick quantities get their share first, because one round of the slow ones may take all of the time.
  const auto goes_first = [&](const Quantity* q) {
    return deciding_cost_s(q->request) < slow_launch_s && q->extra_s < quick_share_s;
  };
  if (std::ranges::any_of(open, goes_first)) {
    std::erase_if(open, std::not_fn(goes_first));
  } else if (!open.empty()) {
    const double least_s = spent_after_next_s(std::ranges::min(open, {}, spent_after_next_s));
    extra.allowance_s = std::max(extra.allowance_s + allowance_step_s, least_s);
    // A slow quantity with fewer than the usual launches is measured right away, because one more launch narrows its
    // interval the most.
    std::erase_if(open, [&](const Quantity* q) {
      return spent_after_next_s(q) > extra.allowance_s && rounds_done(*q) >= usual_rounds;
    });
  }
  std::vector<RoundRequest> requests;
  for (Quantity* q : open) {
    q->extra_s = spent_after_next_s(q);
    requests.push_back(q->request);
  }
  return requests;
}

void TargetRounds::record(std::span<const Launch> launches, const std::set<std::size_t>& measured) {
  for (auto& [key, q] : quantities_) q.pairs += measured.contains(key.first) && measured.contains(key.second);
  if (!quantities_.empty()) values_.add(launches);
}

double TargetRounds::left_s(double elapsed_s, std::size_t cores) const {
  if (quantities_.empty()) return 0;
  if (extra_time_) return std::max(0.0, extra_time_->end_s - elapsed_s);
  double usual_s = 0;
  for (const auto& [key, q] : quantities_) {
    const std::int64_t rounds_left = can_measure(q.request, tasks_) ? min_rounds(q) - rounds_done(q) : 0;
    usual_s +=
        double(std::max<std::int64_t>(rounds_left, 0)) * cost_s(q.request) / (q.request.other ? double(cores) : 1);
  }
  return usual_s + extra_time_s(elapsed_s + usual_s);
}

}  // namespace harness
