// Implements the functions that take a BenchmarkState, for programs that were written for an earlier version.
#include "harness/compare/times/runner.h"

#include <algorithm>
#include <tuple>

#include "harness/compare/memory/memory_comparison.h"
#include "harness/compare/times/control_session.h"
#include "harness/compare/times/core_sharing_notes.h"
#include "harness/compare/times/resume.h"
#include "harness/compare/times/sampling.h"
#include "harness/support/error.h"

namespace harness {
namespace {

// The two functions below list the same fields in the same order.
template <class State>
auto earlier_fields(State& s) {
  return std::tie(s.measured, s.judged, s.tolerance, s.fresh, s.recheck, s.far_slower_pairs, s.steps, s.remark,
                  s.usual_task, s.usual_pairs, s.cheap_pairs, s.has_late_looks, s.has_quieter_pairs, s.long_pairs,
                  s.needs_long_run, s.skips_long_run, s.isolates_long_run, s.has_long_runs_in_turn, s.long_run_note,
                  s.long_run_contradiction, s.replaced, s.replaced_change);
}

auto current_fields(PairedState& s) {
  PairPlan& plan = s.plan;
  LongRunState& runs = s.long_runs;
  return std::tie(s.measured, s.judged, s.tolerance, s.fresh, s.recheck, s.far_slower_pairs, s.steps, s.remark,
                  plan.usual_task, plan.usual_pairs, plan.cheap_pairs, plan.has_late_looks, plan.has_quieter_pairs,
                  runs.paired, runs.is_needed, runs.is_skipped, runs.is_isolated, runs.is_in_turn, runs.note,
                  runs.contradiction, runs.replaced, runs.replaced_change);
}

// Copies of the caller's states, each in the type that fits it.
class ConvertedStates {
 public:
  std::vector<TimeState> times;
  std::vector<SelfCheckState> self_checks;
  std::vector<PairedState*> all;  // in the caller's order

  explicit ConvertedStates(std::span<const BenchmarkState> states) {
    times.reserve(states.size());
    self_checks.reserve(states.size());
    for (const BenchmarkState& state : states) {
      if (state.is_control) {
        all.push_back(&self_checks.emplace_back());
      } else {
        all.push_back(&times.emplace_back());
      }
      current_fields(*all.back()) = earlier_fields(state);
    }
  }

  void copy_to(std::span<BenchmarkState> states) const {
    for (std::size_t i = 0; i < all.size(); ++i) earlier_fields(states[i]) = current_fields(*all[i]);
  }
};

// The caller's states are brought up to date whenever the caller gets to look at them.
class ConvertedSession final : public RunningSession {
 public:
  ConvertedSession(std::span<BenchmarkState> states, Launcher& launcher, Random& random, const SessionRule& rule,
                   const SessionEvents& events)
      : states_(states),
        converted_(states),
        sampler_(start_sampling(converted_.all, launcher, random, convert(rule), convert(events))) {}

  const BenchmarkState* next_slowdown() override {
    try {
      const PairedState* slower = sampler_->next_slowdown();
      converted_.copy_to(states_);
      return slower == nullptr ? nullptr : &updated_original(*slower);
    } catch (...) {
      converted_.copy_to(states_);
      throw;
    }
  }

  void stop(bool is_interrupted) override {
    sampler_->stop(is_interrupted);
    converted_.copy_to(states_);
  }

 private:
  BenchmarkState& updated_original(const PairedState& state) {
    const auto index = std::size_t(std::ranges::find(converted_.all, &state) - converted_.all.begin());
    earlier_fields(states_[index]) = current_fields(*converted_.all[index]);
    return states_[index];
  }

  SamplingRule convert(const SessionRule& rule) {
    SamplingRule converted{.policy = rule.policy,
                           .time_limit_s = rule.time_limit_s,
                           .planned_s = rule.planned_s,
                           .longest_s = rule.longest_s,
                           .versions = rule.versions,
                           .precision = rule.precision,
                           .is_gate = rule.is_gate,
                           .is_thorough = rule.is_thorough};
    if (!rule.custom_test) return converted;
    converted.custom_test = [this, test = rule.custom_test](PairedState& state, bool final) {
      BenchmarkState& original = updated_original(state);
      const std::size_t pairs = test(original, final);
      current_fields(state) = earlier_fields(original);
      return pairs;
    };
    return converted;
  }

  PairEvent convert(const PairEvent& event) {
    if (!event) return {};
    return [this, event](const PairedTask& task, std::span<const Launch> pair, double done, double left_s) {
      for (const PairedState* state : converted_.all) {
        if (&task == &state->measured) event(updated_original(*state).measured, pair, done, left_s);
        if (&task == &state->fresh) event(updated_original(*state).fresh, pair, done, left_s);
        if (&task == &state->long_runs.paired) event(updated_original(*state).long_pairs, pair, done, left_s);
      }
    };
  }

  SamplingEvents convert(const SessionEvents& events) {
    SamplingEvents converted{.looked = convert(events.looked), .rechecked = convert(events.rechecked)};
    if (!events.will_recheck) return converted;
    converted.will_recheck = [this, event = events.will_recheck](PairedStates suspects) {
      std::vector<BenchmarkState*> originals;
      for (const PairedState* suspect : suspects) originals.push_back(&updated_original(*suspect));
      event(originals);
    };
    return converted;
  }

  const std::span<BenchmarkState> states_;
  ConvertedStates converted_;
  const std::unique_ptr<PairSampler> sampler_;
};

}  // namespace

std::unique_ptr<RunningSession> start_session(std::span<BenchmarkState> states, Launcher& launcher, Random& random,
                                              const SessionRule& rule, const SessionEvents& events) {
  return std::make_unique<ConvertedSession>(states, launcher, random, rule, events);
}

void run_session(std::span<BenchmarkState> states, Launcher& launcher, Random& random, const SessionRule& rule,
                 const SessionEvents& events) {
  ConvertedSession session(states, launcher, random, rule, events);
  try {
    while (const BenchmarkState* slower = session.next_slowdown()) {
      if (events.found_slower && events.found_slower(*slower)) return session.stop(false);
    }
  } catch (const Error& error) {
    if (error.is_interrupt()) session.stop(true);
    throw;
  }
}

gate::Evidence evidence_of(const BenchmarkState& state) {
  gate::Evidence evidence = evidence_of(*ConvertedStates({&state, 1}).all[0]);
  if (evidence.obstacle) return evidence;
  evidence.layout_spread = state.layout_spread;
  evidence.does_same_work = state.does_same_work;
  return evidence;
}

std::vector<Finding> judge_controls(std::span<const BenchmarkState> states) {
  return judge_controls(ConvertedStates(states).self_checks);
}

std::vector<Finding> unfinished_controls(std::span<const BenchmarkState> states) {
  return unfinished_controls(ConvertedStates(states).self_checks);
}

std::vector<Finding> core_sharing_notes(std::span<const BenchmarkState> states) {
  return core_sharing_notes(ConvertedStates(states).times);
}

std::optional<Finding> busy_cores_note(std::span<const BenchmarkState> states, double others_share) {
  return busy_cores_note(ConvertedStates(states).times, others_share);
}

std::vector<gate::Evidence> judge_memory(std::span<const BenchmarkState> states, const Policy& policy) {
  return judge_memory(ConvertedStates(states).times, policy);
}

void restore_pairs(Store& store, std::int64_t session, std::span<BenchmarkState> states) {
  const ConvertedStates converted(states);
  restore_pairs(store, session, converted.all);
  converted.copy_to(states);
}

}  // namespace harness
