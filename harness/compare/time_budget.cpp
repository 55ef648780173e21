#include "harness/compare/time_budget.h"

#include <algorithm>
#include <cmath>
#include <functional>
#include <iterator>
#include <limits>

#include "harness/compare/sequential_test.h"
#include "harness/gate/pairs_to_decide.h"
#include "harness/gate/settle.h"
#include "harness/pairing/affordable.h"
#include "harness/pairing/groups.h"
#include "harness/pairing/time_left.h"

namespace harness {
namespace {

using PairRequests = std::vector<PairRequest>;

const Task& requested_task(const PairRequest& request) { return request.task->task; }

bool is_for_long_pairs(const PairRequest& request) { return request.task == &request.state->long_pairs; }

// Without a first look and a long pair, a benchmark has no verdict at all.
bool is_essential(const PairRequest& request) {
  return is_for_long_pairs(request) || request.task->pairs.size() < first_look_of(request.task->task);
}

template <class Condition>
PairRequests requests_where(const PairRequests& requests, const Condition& holds) {
  PairRequests found;
  std::ranges::copy_if(requests, std::back_inserter(found), holds);
  return found;
}

double cost_of_requests_s(const PairRequests& requests) {
  std::vector<RemainingWork> all;
  for (const PairRequest& request : requests) all.push_back(remaining_work(*request.task, double(request.pairs)));
  return time_left(all, true);
}

// Estimates how many more pairs will decide the benchmark. Returns infinity if even the last look wouldn't.
double pairs_until_decided(const PairRequest& request) {
  const std::size_t pairs_done = request.task->pairs.size();
  if (is_for_long_pairs(request) || pairs_done < gate::looks.front().pairs) return double(request.pairs);
  const gate::Judged& judged = request.state->judged;
  const gate::Judgement& j = judged.judgement;
  const std::size_t needed =
      gate::pairs_to_decide({j.lo, j.estimate, j.hi, j.error, j.spread}, pairs_done, judged.tolerance);
  if (needed > 0) return double(std::max(next_look(needed - 1), pairs_done + request.pairs) - pairs_done);
  // Longer batches may be much less noisy.
  const bool has_short_batches = request.state->usual_task && pairs_done < gate::looks[2].pairs;
  return has_short_batches ? double(gate::looks[3].pairs - pairs_done) : std::numeric_limits<double>::infinity();
}

double urgency_of_request(const PairRequest& request) {
  const gate::Judged& judged = request.state->judged;
  if (is_for_long_pairs(request) && gate::needs_confirmation(judged)) return std::abs(judged.judgement.estimate);
  return urgency_of(*request.state, judged);
}

// Adds other benchmarks that the chosen processes can measure, because they cost little extra if starting a process
// takes seconds.
void add_benchmarks_to_chosen_processes(const PairRequests& candidates,
                                        const std::vector<std::vector<std::size_t>>& groups, double left_s,
                                        std::vector<bool>& chosen) {
  const auto own_s = [&](std::size_t i) { return own_cost_s(*candidates[i].task) * double(candidates[i].pairs); };
  std::vector<double> starts_s;
  for (const std::vector<std::size_t>& group : groups) {
    double& max_start_s = starts_s.emplace_back(0.0);
    for (const std::size_t i : group) {
      if (!chosen[i]) continue;
      max_start_s = std::max(max_start_s, start_cost_s(*candidates[i].task) * double(candidates[i].pairs));
      left_s -= own_s(i);
    }
    left_s -= max_start_s;
  }
  for (std::size_t launch = 0; launch < groups.size(); ++launch) {
    const std::vector<std::size_t>& group = groups[launch];
    if (std::ranges::none_of(group, [&](std::size_t i) { return chosen[i]; })) continue;
    // If there's too little time even for the chosen benchmarks, the added ones may use as much time as the process
    // start-ups take.
    double& spare_s = left_s < 0 ? starts_s[launch] : left_s;
    for (const std::size_t i : group) {
      if (chosen[i] || own_s(i) > spare_s) continue;
      chosen[i] = true;
      spare_s -= own_s(i);
    }
  }
}

// Chooses the self-checks, without which no result is trusted, and the benchmarks that can be decided in time. If no
// benchmark can be, and `at_least_one` is set, chooses the most urgent benchmark, or else the cheapest.
PairRequests affordable_requests(const PairRequests& requests, double left_s, bool at_least_one) {
  const auto is_self_check = [](const PairRequest& r) { return r.state->is_control && is_essential(r); };
  PairRequests granted = requests_where(requests, is_self_check);
  const PairRequests candidates = requests_where(requests, std::not_fn(is_self_check));
  left_s -= cost_of_requests_s(granted);
  const std::vector<std::vector<std::size_t>> groups = groups_of(candidates, requested_task);
  std::vector<Cost> costs(candidates.size());
  for (std::size_t launch = 0; launch < groups.size(); ++launch) {
    for (const std::size_t i : groups[launch]) {
      const double pairs = pairs_until_decided(candidates[i]), start_s = start_cost_s(*candidates[i].task);
      costs[i] = {.own_s = own_cost_s(*candidates[i].task) * pairs,
                  .start_s = start_s > 0 ? start_s * pairs : 0,
                  .launch = launch,
                  .urgent = urgency_of_request(candidates[i])};
    }
  }
  std::vector<bool> chosen = affordable_together(costs, left_s, at_least_one);
  add_benchmarks_to_chosen_processes(candidates, groups, left_s, chosen);
  for (std::size_t i = 0; i < candidates.size(); ++i) {
    if (chosen[i]) granted.push_back(candidates[i]);
  }
  return granted;
}

}  // namespace

double urgency_of(const BenchmarkState& state, const gate::Judged& judged) {
  if (state.measured.pairs.empty()) {
    constexpr double least_ratio = 1.5;  // between launches at different times, less is often noise
    const double size = std::abs(std::log(state.measured.task.pilot_ratio));
    return size >= std::log(least_ratio) ? size : 0;
  }
  const double size = std::abs(judged.judgement.estimate);
  return judged.judgement.call == gate::Call::open && size >= 2 * judged.tolerance ? size : 0;
}

TimeBudget::TimeBudget(const Launcher& launcher, const SessionRule& rule)
    : launcher_(launcher),
      usual_s_(rule.time_limit_s),
      planned_s_(std::max(usual_s_, rule.planned_s)),
      longest_s_(std::max(planned_s_, rule.longest_s)),
      start_(launcher.now()),
      first_looks_end_(after(launcher, longest_s_ * looks_share)),
      looks_end_(after(launcher, usual_s_ * looks_share)) {}

// If time may be short, every benchmark gets one pair before any gets its second. That shows which benchmarks changed a
// lot, and what pairs really cost. The exception is benchmarks that showed a large change in calibration: they go
// first, and may use half the time.
PairRequests TimeBudget::first_pairs(const PairRequests& requests, double left_s) const {
  // On a busy machine, pairs take this many times as long as calibration predicted.
  constexpr double busy_slowdown = 3;
  const auto is_unmeasured = [](const PairRequest& r) {
    return !r.state->is_control && r.state->measured.pairs.empty();
  };
  PairRequests without_pairs = requests_where(requests, is_unmeasured);
  if (without_pairs.empty() || busy_slowdown * cost_of_requests_s(requests) <= left_s) return {};
  const PairRequests urgent =
      requests_where(without_pairs, [](const PairRequest& r) { return urgency_of_request(r) > 0; });
  for (PairRequest& request : without_pairs) request.pairs = 1;
  if (urgent.empty() || 2 * cost_of_requests_s(without_pairs) <= left_s) return without_pairs;
  if (PairRequests decidable = affordable_requests(urgent, left_s / 2, false); !decidable.empty()) return decidable;
  if (cost_of_requests_s(without_pairs) <= left_s) return without_pairs;
  return requests_where(without_pairs, [](const PairRequest& r) { return urgency_of_request(r) > 0; });
}

// While no benchmark looks slower or faster, the sequential test may borrow the time reserved for confirmations. It
// gets half of the remaining time on each call, so that a later suspect can still be confirmed, and no time at all if
// half wouldn't decide anything.
double TimeBudget::spare_confirmation_s(std::span<const PairRequest> requests) const {
  double cheapest_s = std::numeric_limits<double>::infinity(), total_s = usual_s_;
  for (const PairRequest& request : requests) {
    cheapest_s = std::min(cheapest_s, request.task->pair_s * pairs_until_decided(request));
    if (is_essential(request)) total_s = longest_s_;
  }
  const double half_s = (total_s * (1 - layout_share) - seconds_since(launcher_, start_)) / 2;
  return cheapest_s < half_s ? half_s : 0;
}

std::optional<TimeGrant> TimeBudget::grant(const PairRequests& requests, bool are_suspects) {
  if (requests.empty()) return std::nullopt;
  const PairRequests essential = requests_where(requests, is_essential);
  if (const double left_s = seconds_until(launcher_, first_looks_end_); !essential.empty() && left_s > 0) {
    PairRequests granted = first_pairs(essential, left_s);
    if (granted.empty()) {
      const bool fits = cost_of_requests_s(requests) <= seconds_until(launcher_, looks_end_);
      granted = fits ? requests : affordable_requests(essential, left_s, false);
    }
    if (!granted.empty()) return TimeGrant{std::move(granted), first_looks_end_};
  }
  if (seconds_until(launcher_, looks_end_) <= 0) {
    const double more_s = are_suspects ? 0 : spare_confirmation_s(requests);
    if (more_s <= 0) return std::nullopt;
    looks_end_ = after(launcher_, more_s);
  }
  return TimeGrant{affordable_requests(requests, seconds_until(launcher_, looks_end_), true), looks_end_};
}

Deadline TimeBudget::likely_end(double needed_s) const {
  const double spent_s = seconds_since(launcher_, start_);
  const auto end_of = [&](double total_s) {
    return after(launcher_, std::isinf(total_s) ? total_s : total_s - usual_s_ * layout_share - spent_s);
  };
  if (planned_s_ == longest_s_) return end_of(longest_s_);
  const Deadline needed = after(launcher_, needed_s + recheck_share * usual_s_);
  return std::min(end_of(longest_s_), std::max(end_of(planned_s_), needed));
}

}  // namespace harness
