#include "harness/compare/times/time_budget.h"

#include <algorithm>
#include <cmath>
#include <functional>
#include <iterator>
#include <limits>

#include "harness/gate/pairs_to_decide.h"
#include "harness/gate/settle.h"
#include "harness/pairing/affordable.h"
#include "harness/pairing/groups.h"
#include "harness/pairing/server_turns.h"
#include "harness/pairing/time_left.h"

namespace harness {
namespace {

using PairRequests = std::vector<PairRequest>;

const PairedTask& main_task(const PairRequest& request) { return *request.parts().front().first; }

std::size_t main_pairs(const PairRequest& request) { return request.parts().front().second; }

const Task& requested_task(const PairRequest& request) { return main_task(request).task; }

// Without a first look and a long pair, a benchmark has no verdict at all.
bool is_essential(const PairRequest& request) {
  const PairedTask& measured = request.state->measured;
  return request.step.phase != gate::Phase::testing || request.step.long_pairs > 0 ||
         measured.pairs.size() < first_look_of(measured.task);
}

template <class Condition>
PairRequests requests_where(const PairRequests& requests, const Condition& holds) {
  PairRequests found;
  std::ranges::copy_if(requests, std::back_inserter(found), holds);
  return found;
}

double cost_of_requests_s(const PairRequests& requests) {
  std::vector<RemainingWork> all;
  for (const PairRequest& request : requests) {
    for (const auto& [task, pairs] : request.parts()) all.push_back(remaining_work(*task, double(pairs)));
  }
  return time_left(all, true);
}

// Estimates how many more pairs will decide the benchmark. Returns infinity if even the last look wouldn't.
double pairs_until_decided(const PairRequest& request) {
  if (is_essential(request) || request.step.is_cheap) return double(main_pairs(request));
  const std::size_t pairs_done = request.state->measured.pairs.size();
  const gate::Judged& judged = request.state->judged;
  const gate::Judgement& j = judged.judgement;
  const std::size_t needed =
      gate::pairs_to_decide({j.lo, j.estimate, j.hi, j.error, j.spread}, pairs_done, judged.tolerance);
  if (needed > 0) return double(std::max(gate::next_look(needed - 1), pairs_done + request.step.pairs) - pairs_done);
  // Later pairs may be much less noisy.
  const bool may_get_quieter = request.step.needs_quieter_pairs && pairs_done < gate::looks[2].pairs;
  return may_get_quieter ? double(gate::looks[3].pairs - pairs_done) : std::numeric_limits<double>::infinity();
}

// Returns the cost of `pairs` of the request's main kind without their start-up, plus that of its long pairs.
double own_cost_of_request_s(const PairRequest& request, double pairs) {
  const double long_pairs = request.parts().size() > 1 ? double(request.step.long_pairs) : 0;
  return own_cost_s(main_task(request)) * pairs + request.state->long_runs.paired.pair_s * long_pairs;
}

// Returns the size of a benchmark's apparent change if that's at least twice the tolerance; else 0. Such a benchmark
// goes first, because users most want to know about large changes. Until the benchmark has a pair, the change is
// estimated from its calibration.
double urgency_of(const PairedState& state, const gate::Judged& judged) {
  if (state.measured.pairs.empty()) {
    constexpr double least_ratio = 1.5;  // between launches at different times, less is often noise
    const double size = std::abs(std::log(state.measured.task.pilot_ratio));
    return size >= std::log(least_ratio) ? size : 0;
  }
  const double size = std::abs(judged.judgement.estimate);
  return judged.judgement.call == gate::Call::open && size >= 2 * judged.tolerance ? size : 0;
}

double urgency_of_request(const PairRequest& request) {
  const gate::Judged& judged = request.state->judged;
  if (is_essential(request) && gate::needs_confirmation(judged)) return std::abs(judged.judgement.estimate);
  const bool may_be_slower = !is_essential(request) && judged.judgement.estimate >= judged.tolerance / 2;
  return may_be_slower ? judged.judgement.estimate : urgency_of(*request.state, judged);
}

// Returns how much slower the benchmark looks, if that's enough to interrupt the others for; else 0.
double large_slowdown_of(const PairRequest& request) {
  constexpr double min_slowdown = 0.18;  // single pairs of equal versions seldom differ by more
  const PairedState& state = *request.state;
  if (state.is_self_check() || state.measured.pairs.empty() || request.step.phase == gate::Phase::testing) return 0;
  const double change = state.judged.judgement.estimate;
  // A suspicion only lasts while all pairs show a large change, so a smaller one suffices from the second pair on.
  const bool is_repeated = state.measured.pairs.size() > 1 && (request.step.phase == gate::Phase::suspecting ||
                                                               request.step.phase == gate::Phase::confirming_early);
  return change >= std::max(is_repeated ? 0 : min_slowdown, 2 * state.judged.tolerance) ? change : 0;
}

// Returns the worst large slowdown and the self-checks, which together can fail the gate; or nothing. Other benchmarks
// join it if they share its processes, and add little to their time. A first pair may be misleading, so that
// often finds the real slowdown sooner.
PairRequests worst_slowdown_first(const PairRequests& requests) {
  PairRequests ranked = requests;
  std::ranges::stable_sort(ranked, std::greater(), [](const PairRequest& r) {
    return std::pair(large_slowdown_of(r) > 0 && r.step.phase == gate::Phase::confirming_early, large_slowdown_of(r));
  });
  if (ranked.empty() || large_slowdown_of(ranked[0]) == 0) return {};
  PairRequest& worst = ranked[0];
  // A confirmation often needs one more pair, which costs no time if a core would be idle.
  if (gate::Step& step = worst.step; step.fresh_pairs > 0 && start_s(requested_task(worst)) >= slow_start_s)
    step.fresh_pairs += (step.fresh_pairs + step.long_pairs) % main_task(worst).cores > 0;
  PairRequests chosen = requests_where(requests, [](const PairRequest& r) { return r.state->is_self_check(); });
  chosen.push_back(worst);
  double spare_s = start_cost_s(main_task(worst)) * (worst.step.fresh_pairs > 0 ? 0.25 : 0.5);
  const std::vector<std::size_t> group = groups_of(ranked, requested_task).front();
  for (const std::size_t i : std::span(group).subspan(1)) {
    PairRequest other = ranked[i];
    spare_s -= own_cost_s(main_task(other));
    if (spare_s < 0) break;
    const bool joins_long_pair = worst.step.long_pairs > 0 && large_slowdown_of(other) > 0 &&
                                 other.state->long_runs.paired.pair_s <= spare_s && !other.state->long_runs.is_isolated;
    if (joins_long_pair) spare_s -= other.state->long_runs.paired.pair_s;
    if (!joins_long_pair && other.step.pairs + other.step.fresh_pairs > 0) other.step.long_pairs = 0;
    for (std::size_t* pairs : {&other.step.pairs, &other.step.fresh_pairs})
      *pairs = std::min(*pairs, main_pairs(worst));
    chosen.push_back(other);
  }
  // One launch of a server measures both of its clocks.
  for (PairRequest partner : requests) {
    const auto is_partner = [&](const PairRequest& r) { return r.state == partner.state; };
    if (std::ranges::any_of(chosen, is_partner) ||
        !shares_server_launch(requested_task(worst), requested_task(partner)))
      continue;
    for (std::size_t* pairs : {&partner.step.pairs, &partner.step.fresh_pairs})
      *pairs = std::min(*pairs, main_pairs(worst));
    chosen.push_back(partner);
  }
  return chosen;
}

// Every benchmark gets one pair before any gets its second. That shows which benchmarks changed a lot, and what pairs
// really cost. It happens a few seconds at a time, so that a large slowdown needn't wait for all others. Benchmarks
// that were much slower during calibration go first; otherwise, they keep their order.
PairRequests next_first_pairs(const PairRequests& requests, bool may_divide_groups) {
  constexpr double portion_s = 4;
  PairRequests waiting =
      requests_where(requests, [](const PairRequest& r) { return r.step.phase == gate::Phase::screening; });
  std::ranges::stable_sort(waiting, std::greater(), urgency_of_request);
  PairRequests portion;
  std::size_t launches = 0;
  for (const std::vector<std::size_t>& group : groups_of(waiting, requested_task)) {
    const bool are_cores_busy = launches++ % main_task(waiting[group[0]]).cores == 0;
    if (are_cores_busy && !portion.empty() && cost_of_requests_s(portion) >= portion_s) break;
    // Slow benchmarks wait for the next portion, unless starting their processes again would cost more.
    const PairedTask& first = main_task(waiting[group[0]]);
    double spare_s = std::max(portion_s / 2, start_cost_s(first)) / double(main_pairs(waiting[group[0]]));
    for (const std::size_t i : group) {
      const PairedTask& task = main_task(waiting[i]);
      const bool is_slow = task.task.operation_s > gate::thresholds.short_run_s && !is_indivisible(task.task);
      if (may_divide_groups && is_slow && i != group[0] && own_cost_s(task) > spare_s) continue;
      spare_s -= own_cost_s(task);
      portion.push_back(waiting[i]);
    }
  }
  return portion;
}

// Returns the requests of the worst large slowdown and the self-checks; or else some for a first pair, if any are left.
PairRequests urgent_requests(const PairRequests& requests) {
  const PairRequests worst = worst_slowdown_first(requests);
  const bool may_divide_groups = std::ranges::any_of(requests, [](const PairRequest& r) {
    return r.step.phase == gate::Phase::screening && requested_task(r).operation_s <= gate::thresholds.short_run_s;
  });
  return worst.empty() ? next_first_pairs(requests, may_divide_groups) : worst;
}

// Returns the benchmarks whose first pair was slower, but not by enough to interrupt the others; or nothing if testing
// them first would cost much. They'd otherwise wait until all others have had their first look.
PairRequests cheap_suspicions(const PairRequests& requests) {
  constexpr double max_share = 0.1;
  const PairRequests suspected = requests_where(requests, [](const PairRequest& r) {
    return r.step.phase == gate::Phase::suspecting && r.state->judged.judgement.estimate > 0;
  });
  return cost_of_requests_s(suspected) <= max_share * cost_of_requests_s(requests) ? suspected : PairRequests();
}

// Whether the pairs would confirm a slowdown, or complete the first look of a benchmark whose pairs are all slower.
bool settles_likely_slowdown(const PairRequest& request) {
  const gate::Judged& judged = request.state->judged;
  if (request.state->is_self_check() || !request.state->is_gated() || !is_essential(request)) return false;
  if (judged.judgement.call == gate::Call::suspect) return true;
  const bool is_always_slower = judged.differences.size() > 1 && std::ranges::min(judged.differences) > 0;
  return is_always_slower && judged.judgement.estimate >= judged.tolerance;
}

// Adds other benchmarks that the chosen processes can measure, because they cost little extra if starting a process
// takes seconds.
void add_benchmarks_to_chosen_processes(const PairRequests& candidates,
                                        const std::vector<std::vector<std::size_t>>& groups, double left_s,
                                        std::vector<bool>& chosen) {
  const auto own_s = [&](std::size_t i) {
    return own_cost_of_request_s(candidates[i], double(main_pairs(candidates[i])));
  };
  std::vector<double> starts_s;
  for (const std::vector<std::size_t>& group : groups) {
    double& max_start_s = starts_s.emplace_back(0.0);
    for (const std::size_t i : group) {
      if (!chosen[i]) continue;
      max_start_s = std::max(max_start_s, start_cost_s(main_task(candidates[i])) * double(main_pairs(candidates[i])));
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
  const auto is_self_check = [](const PairRequest& r) { return r.state->is_self_check() && is_essential(r); };
  PairRequests granted = requests_where(requests, is_self_check);
  const PairRequests candidates = requests_where(requests, std::not_fn(is_self_check));
  left_s -= cost_of_requests_s(granted);
  const std::vector<std::vector<std::size_t>> groups = groups_of(candidates, requested_task);
  std::vector<Cost> costs(candidates.size());
  for (std::size_t launch = 0; launch < groups.size(); ++launch) {
    for (const std::size_t i : groups[launch]) {
      const double pairs = pairs_until_decided(candidates[i]), start_s = start_cost_s(main_task(candidates[i]));
      costs[i] = {.own_s = own_cost_of_request_s(candidates[i], pairs),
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

std::vector<std::pair<PairedTask*, std::size_t>> PairRequest::parts() const {
  std::vector<std::pair<PairedTask*, std::size_t>> all = {
      {&state->measured, step.pairs}, {&state->fresh, step.fresh_pairs}, {&state->long_runs.paired, step.long_pairs}};
  std::erase_if(all, [](const auto& part) { return part.second == 0; });
  return all;
}

TimeBudget::TimeBudget(const Launcher& launcher, const SamplingRule& rule)
    : launcher_(launcher),
      usual_s_(rule.time_limit_s),
      planned_s_(std::max(usual_s_, rule.planned_s)),
      longest_s_(std::max(planned_s_, rule.longest_s)),
      start_(launcher.now()),
      first_looks_end_(after(launcher, longest_s_ * (rule.custom_test ? 1 : looks_share))),
      looks_end_(after(launcher, usual_s_ * (rule.custom_test ? 1 : looks_share))),
      confirms_(!rule.custom_test) {}

// While no benchmark looks slower or faster, the sequential test may borrow the time reserved for confirmations. It
// gets half of the remaining time on each call, so that a later suspect can still be confirmed, and no time at all if
// half wouldn't decide anything.
double TimeBudget::spare_confirmation_s(std::span<const PairRequest> requests) const {
  double cheapest_s = std::numeric_limits<double>::infinity(), total_s = usual_s_;
  for (const PairRequest& request : requests) {
    cheapest_s = std::min(cheapest_s, main_task(request).pair_s * pairs_until_decided(request));
    if (is_essential(request)) total_s = longest_s_;
  }
  const double half_s = (total_s * (1 - layout_share) - seconds_since(launcher_, start_)) / 2;
  return cheapest_s < half_s ? half_s : 0;
}

std::optional<TimeGrant> TimeBudget::grant(PairRequests requests, bool are_suspects, bool is_answer_known) {
  // A confirmation can share processes and cores with other benchmarks' tests, but mustn't take time that they need.
  const auto is_confirmation = [](const PairRequest& r) { return r.step.phase == gate::Phase::confirming; };
  if (std::ranges::all_of(requests, is_confirmation)) return std::nullopt;
  const bool is_time_short = cost_of_requests_s(requests) > seconds_until(launcher_, looks_end_) / 2;
  const PairRequests likely_slowdowns = requests_where(requests, settles_likely_slowdown);
  if (is_time_short) std::erase_if(requests, is_confirmation);
  const auto is_test = [&](const PairRequest& r) { return !is_confirmation(r); };
  std::size_t test_pairs = 0;
  for (const PairRequest& request : requests_where(requests, is_test))
    test_pairs = std::max(test_pairs, main_pairs(request));
  for (PairRequest& request : requests) {
    if (is_confirmation(request)) request.step.fresh_pairs = std::min(request.step.fresh_pairs, test_pairs);
  }
  const PairRequests essential = requests_where(requests_where(requests, is_test), is_essential);
  if (const double left_s = seconds_until(launcher_, first_looks_end_); !essential.empty() && left_s > 0) {
    PairRequests granted =
        is_answer_known || !confirms_ ? next_first_pairs(essential, false) : urgent_requests(essential);
    const bool is_urgent = !granted.empty();
    if (!is_urgent && !is_answer_known && confirms_) granted = cheap_suspicions(essential);
    if (granted.empty()) {
      const bool fits = cost_of_requests_s(requests) <= seconds_until(launcher_, looks_end_);
      const bool must_save_time = is_time_short && !likely_slowdowns.empty();
      granted = fits && !must_save_time ? requests : affordable_requests(essential, left_s, false);
    }
    if (!granted.empty()) return TimeGrant{std::move(granted), first_looks_end_, is_urgent};
  }
  // Likely slowdowns go before narrower intervals, and may use the time that's reserved for confirmations.
  if (const Deadline end = likely_end(0);
      confirms_ && is_time_short && !likely_slowdowns.empty() && launcher_.now() < end)
    return TimeGrant{affordable_requests(likely_slowdowns, seconds_until(launcher_, end), true), end};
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
