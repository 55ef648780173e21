#include "harness/compare/times/sampling.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <cstddef>
#include <map>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "harness/compare/times/confirmation.h"
#include "harness/compare/times/duration_estimate.h"
#include "harness/compare/times/long_runs.h"
#include "harness/compare/times/observations.h"
#include "harness/compare/times/pooled_pairs.h"
#include "harness/compare/times/time_budget.h"
#include "harness/gate/settle.h"
#include "harness/pairing/groups.h"
#include "harness/process/starting/step_log.h"
#include "harness/support/error.h"

namespace harness {
namespace {

const char* phase_text(gate::Phase phase) {
  switch (phase) {
    case gate::Phase::screening:
      return "first pair";
    case gate::Phase::suspecting:
      return "large change suspected";
    case gate::Phase::testing:
      return "sequential test";
    case gate::Phase::checking_long_runs:
      return "check by long runs";
    case gate::Phase::switching_to_long:
      return "long runs replace the short ones";
    case gate::Phase::confirming_early:
      return "early confirmation";
    case gate::Phase::confirming:
      return "confirmation";
    case gate::Phase::done:
      break;
  }
  return "done";
}

// Example: "large change suspected at +41.0 %: 1 short, 1 long"
std::string step_text(const PairedState& state, const gate::Step& step) {
  std::string text = phase_text(step.phase);
  if (!state.judged.differences.empty() && state.judged.scale == stats::Scale::ratio)
    text += fmt::format(" at {:+.1f} %", 100 * std::expm1(state.judged.judgement.estimate));
  const Task& task = state.measured.task;
  const char* separator = ": ";
  for (const auto& [pairs, kind] : {std::pair(step.pairs, task.is_long    ? "long"
                                                          : task.is_plain ? "short"
                                                                          : "more"),
                                    std::pair(step.long_pairs, "long"), std::pair(step.fresh_pairs, "new")}) {
    if (pairs > 0) text += fmt::format("{}{} {}", std::exchange(separator, ", "), pairs, kind);
  }
  return text;
}

// The last pair's cost may include the linking of layouts, which wouldn't recur. Its processes show the rest.
double next_pair_s(const PairedTask& task) {
  constexpr double overhead_factor = 1.25;
  const auto& [base, head] = task.pairs.back();
  const std::int64_t elapsed_ns = task.task.pairing == Pairing::alternate ? base.elapsed_ns + head.elapsed_ns
                                                                          : std::max(base.elapsed_ns, head.elapsed_ns);
  const double processes_s = 1e-9 * double(elapsed_ns) / double(task.cores);
  const bool has_layouts = base.layout_seed || head.layout_seed;
  return has_layouts && processes_s > 0 ? std::min(task.pair_s, overhead_factor * processes_s) : task.pair_s;
}

// Pairs of several kinds may run together, and then count as the earliest kind.
const char* step_name_of(std::span<const PairRequest> requests) {
  const auto is_first = [](const PairRequest& r) {
    return !r.state->is_self_check() && r.step.fresh_pairs == 0 &&
           r.state->measured.pairs.size() < gate::thresholds.agreeing_pairs;
  };
  if (std::ranges::any_of(requests, is_first)) return "first pairs";
  return std::ranges::all_of(requests, [](const PairRequest& r) { return r.step.fresh_pairs > 0; }) ? "confirmations"
                                                                                                    : "further pairs";
}

// Measures the pairs that the rule requests and the time budget grants, and reports them.
class Runner final : public PairSampler {
 public:
  Runner(PairedStates states, Launcher& launcher, Random& random, SamplingRule rule, SamplingEvents events)
      : states_(states.begin(), states.end()),
        launcher_(launcher),
        random_(random),
        rule_(std::move(rule)),
        events_(std::move(events)) {
    std::vector<const Task*> tasks;
    for (PairedState* state : states_) {
      short_pairs_.push_back(&state->measured);
      state->measured.wanted = 0;  // The rule asks for all pairs.
      reports_[state] = {.round = std::int64_t(state->measured.pairs.size()),
                         .has_long_pair = !state->long_runs.paired.pairs.empty(),
                         .will_be_rechecked = !state->fresh.pairs.empty()};
      if (!state->is_self_check()) tasks.push_back(&state->measured.task);
    }
    benchmarks_ = tasks.size();
    if (launcher_.measures()) launches_ = std::max<std::size_t>(1, groups_of(tasks).size());
  }

  const PairedState* next_slowdown() override {
    if (!launcher_.measures()) {
      for (PairedState* state : states_) judge_pairs(*state, rule_, true);
      settle_recorded_suspects(states_, rule_);
      for (PairedState* state : states_) {
        gate::Observations seen = observe(*state);  // The confirmation's pairs are among the others here.
        seen.slow_runs = gate::find_slow_runs(contrast_of(state->measured), state->judged);
        if (gate::is_slower_by_mean(seen)) conclude_slow_runs(*state, seen);
      }
      return nullptr;
    }
    if (!are_tests_over_) {
      if (const PairedState* slower = take_looks()) return slower;
      finish_tests();
      if (!rule_.custom_test) confirm();
      pool_unfinished_pairs();
    }
    return unreported_slowdown();
  }

  void stop(bool is_interrupted) override {
    finish_tests();
    if (is_interrupted) finish_confirmations(suspects_among(states_));
    pool_unfinished_pairs();
  }

 private:
  // Records which events a benchmark has had.
  struct Reports {
    std::int64_t round = 0;  // numbers the next pair that counts
    bool has_long_pair = false, will_be_rechecked = false, is_slower = false;
    bool is_unfinished = false;  // It still wanted pairs when its test or its confirmation ended.
    std::optional<bool> may_confirm = {}, is_confirmed_alone = {};
  };

  gate::Observations observe(const PairedState& state, std::size_t suspects = 0) const {
    gate::Observations seen = observations_of(state, state.judged, rule_);
    seen.benchmarks = rule_.versions * std::max<std::size_t>(benchmarks_, 1);
    seen.suspects = rule_.versions * suspects;
    return seen;
  }

  // Returns a new slowdown, or null once the tests need no more pairs.
  const PairedState* take_looks() {
    while (true) {
      rescale_planned_costs(short_pairs_);
      allot_cheap_pairs();
      std::vector<PairRequest> requests;
      for (PairedState* state : states_) {
        const PairRequest request{state, next_step_of(*state)};
        if (request.step.pairs + request.step.long_pairs + request.step.fresh_pairs > 0) requests.push_back(request);
      }
      const auto is_self_check = [](const PairRequest& request) { return request.state->is_self_check(); };
      const bool are_self_checks_over = std::ranges::none_of(requests, is_self_check);
      if (const PairedState* slower = are_self_checks_over ? unreported_slowdown() : nullptr) return slower;
      const bool is_answer_known =
          std::ranges::any_of(states_, [](const PairedState* state) { return is_confirmed_slower(*state); });
      if (is_answer_known && !are_self_checks_over) std::erase_if(requests, std::not_fn(is_self_check));
      const bool are_suspects = !rule_.custom_test && !suspects_among(states_).empty();
      const std::optional<TimeGrant> grant = budget_.grant(requests, are_suspects, is_answer_known);
      if (!grant) return nullptr;
      take(grant->requests, grant->until, grant->is_urgent);
    }
  }

  // Sets how many pairs each undecided benchmark is worth. If time is short, the budget prefers likely slowdowns.
  void allot_cheap_pairs() {
    if (rule_.custom_test) return;
    std::vector<PairedState*> undecided;
    for (PairedState* state : states_) {
      state->plan.cheap_pairs = 0;
      if (!state->is_measurable() || state->recheck) continue;
      judge_pairs(*state, rule_, false);
      const gate::Call call = state->judged.judgement.call;
      const bool is_open = call == gate::Call::open || call == gate::Call::unsure;
      if (is_open && !state->is_self_check() && !state->judged.differences.empty() && state->measured.pair_s > 0)
        undecided.push_back(state);
    }
    const gate::Thresholds& limits = gate::thresholds;
    for (PairedState* state : undecided) {
      const bool is_harmless =
          rule_.is_gate && !rule_.policy.strict && state->judged.judgement.hi < state->judged.tolerance;
      const auto pairs_in = [&](double seconds) { return std::size_t(seconds / next_pair_s(state->measured)); };
      const std::size_t more = pairs_in(is_harmless ? limits.harmless_settling_s : limits.settling_s),
                        shared = pairs_in(limits.cheap_pairs_s / (is_harmless ? 2 : 1) / double(undecided.size()));
      const std::size_t first = gate::looks.front().pairs;
      state->plan.cheap_pairs = std::max(first + shared, std::min(state->measured.pairs.size(), first + more) + more);
    }
  }

  // In a shared process, a neighbour's garbage could fail a benchmark.
  void prepare_confirmation(PairedState& suspect) {
    prepare_new_pairs(suspect);
    PairedTask& fresh = suspect.fresh;
    if (suspect.judged.judgement.estimate <= 0 || is_indivisible(fresh.task) || !fresh.pairs.empty()) return;
    std::optional<bool>& is_alone = reports_[&suspect].is_confirmed_alone;
    if (!is_alone) {
      is_alone = own_processes_s_ < std::min(gate::thresholds.own_processes_s, rule_.time_limit_s * recheck_share);
      own_processes_s_ += double(gate::clear_pairs(1)) * start_cost_s(fresh);
    }
    if (!*is_alone) return;
    fresh.task.grouping = Grouping::never;
    fresh.pair_s = pair_cost_s(fresh, 1);
    fresh.together = 1;
  }

  // A speed-up can't change a gate's result, so only the first ones are confirmed if that's expensive.
  bool may_confirm(const PairedState& state) {
    if (!rule_.is_gate || rule_.policy.strict || state.judged.judgement.call != gate::Call::faster) return true;
    std::optional<bool>& answer = reports_[&state].may_confirm;
    if (answer) return *answer;
    answer = faster_s_ < gate::thresholds.faster_confirmations_s;
    faster_s_ += double(gate::clear_pairs(1)) * state.measured.pair_s;
    return *answer;
  }

  // Asks the rule, and carries out the parts of its answer that need no pairs.
  gate::Step next_step_of(PairedState& state) {
    if (!state.is_measurable() || state.is_slower_by_mean || (state.recheck && !rule_.custom_test)) return {};
    std::optional<std::size_t> custom_pairs;
    if (!rule_.custom_test) {
      judge_pairs(state, rule_, false);
    } else if (!state.measured.pairs.empty()) {
      custom_pairs = rule_.custom_test(state, false);
    }
    if (state.long_runs.is_skipped && gate::calls_for_long_pair(observe(state))) require_long_pair(state);
    if (!has_long_turns_ && gate::looks_changed(observe(state))) run_long_pairs_in_turn(state);
    gate::Observations seen = observe(state);
    seen.custom_pairs = custom_pairs;
    gate::Step step = gate::next_step(seen);
    if (step.phase == gate::Phase::switching_to_long) {
      state.steps.push_back(step_text(state, step));
      switch_to_long_runs(state, gate::check_long_runs(seen));
      const PairedTask& replaced = state.long_runs.replaced;
      if (events_.replaced && !replaced.pairs.empty()) events_.replaced(replaced.pairs.front());
      reports_[&state].round = 0;
      for (const auto& pair : state.measured.pairs) {
        if (!state.metric_series()) report(state, state.measured, pair);
      }
      return next_step_of(state);
    }
    if (step.phase == gate::Phase::done && state.judged.judgement.call != gate::Call::suspect &&
        gate::is_slower_by_mean(seen)) {
      conclude_slow_runs(state, seen);
      return {};
    }
    if (step.phase == gate::Phase::done && gate::is_early_suspect(seen) && settle_early(state, seen))
      conclude_long_runs(state, seen);
    if (step.phase == gate::Phase::screening && state.is_self_check()) step = {gate::Phase::testing, seen.first_look};
    // Cores that would be idle take further pairs, unless they can divide a long group among them.
    const bool is_divisible =
        state.measured.together > 1 && !is_indivisible(state.measured.task) &&
        own_cost_s(state.measured) * double(state.measured.together) > 2 * start_cost_s(state.measured);
    if (step.phase == gate::Phase::screening && !is_divisible) {
      const std::size_t max_pairs = std::min(gate::thresholds.early_pairs - 1, seen.first_look);
      step.pairs = std::clamp<std::size_t>(state.measured.cores / launches_, 1, max_pairs);
    }
    if (step.long_pairs > 0 && seen.long_runs.empty() &&
        state.long_runs.paired.task.turns_for != NoSharingReason::collision)
      state.long_runs.paired = planned_long_pairs(state);
    if (step.phase == gate::Phase::confirming && !may_confirm(state)) return {};
    state.plan.has_late_looks |= step.is_cheap;
    if (step.needs_quieter_pairs) make_pairs_quieter(state);
    if (step.fresh_pairs > 0) prepare_confirmation(state);
    return step;
  }

  const PairedState* unreported_slowdown() {
    for (const PairedState* state : states_) {
      if (is_confirmed_slower(*state) && !std::exchange(reports_[state].is_slower, true)) return state;
    }
    return nullptr;
  }

  void finish_tests() {
    if (std::exchange(are_tests_over_, true)) return;
    for (PairedState* state : states_) {
      if (state->measured.pairs.empty() || state->is_slower_by_mean || (state->recheck && !rule_.custom_test)) continue;
      if (rule_.custom_test) {
        rule_.custom_test(*state, true);
      } else {
        judge_pairs(*state, rule_, false);
        reports_[state].is_unfinished = gate::next_step(observe(*state)).phase != gate::Phase::done;
        judge_pairs(*state, rule_, true);
      }
      if (!state->fresh.failure.empty()) fail_with(state->fresh, "", state->measured);
      const gate::Observations seen = observe(*state);
      conclude_long_runs(*state, seen);
      // The noise of the first pairs doesn't show which tolerance would work.
      if (seen.may_get_quieter && seen.pairs >= seen.first_look && !rule_.custom_test &&
          gate::pairs_for_test(seen) > seen.pairs &&
          state->judged.judgement.spread * gate::hopeless_ratio > state->judged.tolerance && !seen.is_too_imprecise)
        state->judged.judgement.note = time_ran_out(fmt::format("time ran out after {} pairs", seen.pairs));
      if (!rule_.custom_test) note_if_far_slower(*state);
    }
  }

  void note_if_far_slower(PairedState& state) const {
    const gate::Observations seen = observe(state);
    state.far_slower_pairs = !state.is_self_check() && gate::is_far_slower(seen) ? seen.pairs + seen.fresh.size() : 0;
  }

  void confirm() {
    const std::vector<PairedState*> suspects = suspects_among(states_);
    if (!suspects.empty()) {
      const Deadline end = budget_.likely_end(0);
      for (PairedState* suspect : suspects) prepare_confirmation(*suspect);
      const std::vector<std::size_t> planned_pairs = plan_confirmation(suspects, rule_, seconds_until(launcher_, end));
      std::vector<PairRequest> requests;
      do {
        requests.clear();
        for (std::size_t i = 0; i < suspects.size(); ++i) {
          const gate::Step step = gate::next_step(observe(*suspects[i], suspects.size()));
          if (planned_pairs[i] > 0 && step.fresh_pairs > 0 && suspects[i]->is_measurable() && may_confirm(*suspects[i]))
            requests.push_back({suspects[i], step});
        }
      } while (!requests.empty() && take(requests, end));
      finish_confirmations(suspects);
    }
  }

  void finish_confirmations(std::vector<PairedState*> suspects) {
    if (rule_.custom_test) return;
    for (PairedState* suspect : suspects) {
      note_if_far_slower(*suspect);
      reports_[suspect].is_unfinished = gate::next_step(observe(*suspect, suspects.size())).fresh_pairs > 0;
      if (suspect->fresh.has_timed_out) fail_with(suspect->fresh, "", suspect->measured);
    }
    settle_suspects(suspects, rule_);
    for (PairedState* suspect : suspects) {
      if (!is_confirmed_slower(*suspect)) settle_early(*suspect, observe(*suspect));
    }
  }

  void pool_unfinished_pairs() {
    for (PairedState* state : states_) {
      const gate::Observations seen = observe(*state);
      if (std::exchange(reports_[state].is_unfinished, false) && !state->is_self_check()) pool_pairs(*state, seen);
      conclude_slow_runs(*state, seen);
    }
  }

  static void conclude_slow_runs(PairedState& state, const gate::Observations& seen) {
    if (!seen.is_confirmable || !seen.is_gated || is_confirmed_slower(state)) return;
    state.is_slower_by_mean = gate::is_slower_by_mean(seen);
    const bool do_they_count = state.is_slower_by_mean || gate::forbid_pass(seen.slow_runs);
    // If all pairs are far slower, the usual rule has a better explanation.
    const bool are_they_typical = seen.slow_runs.count.in_head == seen.slow_runs.pairs && !state.is_slower_by_mean;
    state.slow_runs = do_they_count && !are_they_typical ? seen.slow_runs : gate::SlowRuns();
    if (state.is_slower_by_mean) state.long_runs.is_needed = false;
  }

  static void fail_with(const PairedTask& failed, const char* where, PairedTask& measured) {
    if (!measured.failure.empty()) return;
    measured.failure = failed.failure + where;
    measured.base_failure = failed.base_failure;
    measured.common_failure = failed.common_failure;
    measured.may_have_collided = failed.may_have_collided;
    measured.has_timed_out = failed.has_timed_out;
    measured.has_unreadable_results = failed.has_unreadable_results;
  }

  void update_progress(const PairedTask& latest) {
    // One process reports the pairs of many benchmarks at once, and each estimate looks at all of them.
    constexpr double min_interval_s = 0.05;
    if (estimated_at_ && seconds_since(launcher_, *estimated_at_) < min_interval_s) return;
    rescale_planned_costs(short_pairs_);
    for (PairedState* state : states_) {
      const bool is_new = state->measured.pairs.size() < gate::thresholds.agreeing_pairs && !state->recheck;
      if (is_new && state->is_measurable() && !are_tests_over_ && !rule_.custom_test) judge_pairs(*state, rule_, false);
    }
    const double needed_s = estimated_duration_s(states_, 0, rule_), spent_s = seconds_since(launcher_, start_);
    const double launch_s =
        latest.pair_s * double(latest.together * latest.cores);  // A running launch always finishes.
    left_s_ = std::min(needed_s, std::max(seconds_until(launcher_, budget_.likely_end(needed_s)), launch_s));
    done_ = std::max(done_, spent_s / (spent_s + left_s_ + 1e-9));
    estimated_at_ = launcher_.now();
  }

  void report(PairedState& state, const PairedTask& task, std::span<const Launch> pair) {
    const PairEvent& event = &task == &state.fresh ? events_.rechecked : events_.looked;
    if (!event) return;
    update_progress(task);
    if (&task == &state.fresh) return event(task, pair, done_, left_s_);
    Reports& reports = reports_[&state];
    const bool is_valid = pair[0].failure.empty() && pair[1].failure.empty();
    const bool is_check = &task == &state.long_runs.paired && (reports.has_long_pair || !first_long_pair_counts(state));
    std::array<Launch, 2> stored = {pair[0], pair[1]};
    for (Launch& launch : stored) {
      launch.round = is_check ? launch.round : reports.round;
      if (is_check && launch.failure.empty()) set_aside(launch, Aside::apart, "a long run, to look for rare costs");
    }
    reports.round += is_valid && !is_check;
    reports.has_long_pair |= is_valid && &task == &state.long_runs.paired;
    event(task, stored, done_, left_s_);
  }

  // Returns false if the deadline came first.
  bool take(std::span<const PairRequest> requests, Deadline deadline, bool is_urgent = false) {
    std::vector<PairedTask*> tasks;
    std::map<const PairedTask*, PairedState*> owners;
    std::vector<PairedState*> new_suspects, first_long_pairs;
    StepLog::begin(step_name_of(requests));
    fit_short_runs(requests, is_urgent);
    for (const auto& [state, step] : requests) {
      for (const auto& [task, pairs] : PairRequest{state, step}.parts()) {
        task->wanted = task->pairs.size() + pairs;
        task->tolerates_crashes = rule_.policy.fail_on.has_value() && !state->is_self_check();
        for (const PairedTask* other : {&state->measured, &state->long_runs.paired})
          task->crashes[0] = std::max<std::size_t>(task->crashes[0], !other->base_failure.empty());
        tasks.push_back(task);
        owners[task] = state;
      }
      state->steps.push_back(step_text(*state, step));
      if (step.fresh_pairs > 0 && !std::exchange(reports_[state].will_be_rechecked, true))
        new_suspects.push_back(state);
      if (step.long_pairs > 0 && state->long_runs.paired.pairs.empty()) first_long_pairs.push_back(state);
    }
    if (!new_suspects.empty() && events_.will_recheck) events_.will_recheck(new_suspects);
    const OnPair on_pair = [&](PairedTask& task, std::span<const Launch> pair) {
      report(*owners.at(&task), task, pair);
    };
    const bool is_in_time = rule_.take_pairs ? rule_.take_pairs(tasks, deadline, on_pair)
                                             : take_pairs(tasks, launcher_, random_, deadline, on_pair);
    for (PairedTask* task : tasks) task->wanted = task->pairs.size();
    for (PairedState* state : first_long_pairs) {
      if (first_long_pair_counts(*state) && !state->long_runs.paired.pairs.empty())
        state->measured.pairs.push_back(state->long_runs.paired.pairs.front());
    }
    for (const auto& [state, step] : requests) {
      if (!state->long_runs.paired.failure.empty())
        fail_with(state->long_runs.paired, " (in a long run)", state->measured);
    }
    return is_in_time;
  }

  const std::vector<PairedState*> states_;
  std::vector<PairedTask*> short_pairs_;
  Launcher& launcher_;
  Random& random_;
  const SamplingRule rule_;
  const SamplingEvents events_;
  const bool has_long_turns_ = launcher_.has_long_turns();
  std::map<const PairedState*, Reports> reports_;
  std::size_t benchmarks_ = 0;  // without the self-checks
  std::size_t launches_ = 1;    // the pairs of processes that a round of these benchmarks needs
  double faster_s_ = 0;         // the planned time for confirming speed-ups
  double own_processes_s_ = 0;  // the planned time for starting the suspects' own processes
  bool are_tests_over_ = false;
  TimeBudget budget_{launcher_, rule_};
  const Deadline start_ = launcher_.now();
  std::optional<Deadline> estimated_at_;
  double done_ = 0, left_s_ = 0;
};

}  // namespace

void sample_until_decided(PairedStates states, Launcher& launcher, Random& random, const SamplingRule& rule,
                          const SamplingEvents& events) {
  Runner runner(states, launcher, random, rule, events);
  try {
    while (runner.next_slowdown() != nullptr) continue;
  } catch (const Error& error) {
    if (error.is_interrupt()) runner.stop(true);
    throw;
  }
}

std::unique_ptr<PairSampler> start_sampling(PairedStates states, Launcher& launcher, Random& random,
                                            const SamplingRule& rule, const SamplingEvents& events) {
  return std::make_unique<Runner>(states, launcher, random, rule, events);
}

}  // namespace harness
