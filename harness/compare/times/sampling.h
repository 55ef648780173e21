// Runs a session: it measures pairs until each benchmark is decided or time runs out, and then measures new pairs of
// the benchmarks that look slower or faster. gate, ab, bisect, try, comparisons of files and the simulations of
// validate all use this code, each with its own launcher. gate/rule.h decides what each benchmark needs next, and
// time_budget.h which of them get it.
#pragma once

#include <functional>
#include <limits>
#include <memory>
#include <span>

#include "harness/compare/time_limit.h"
#include "harness/compare/times/paired_state.h"

namespace harness {

struct SamplingRule {
  Policy policy = {};
  double time_limit_s = std::numeric_limits<double>::infinity();
  // Replaces the time limit if so many benchmarks look slower or faster that there's no time left for new pairs.
  // Ignored if it's shorter than the time limit.
  double planned_s = 0;
  double longest_s = 0;      // replaces the time limit if a busy machine makes the first look slow
  std::size_t versions = 1;  // versions compared with the same base; they share the confirmation's error rate
  double precision = 0;      // keep measuring until intervals are this narrow (relative); 0: off
  // Replaces the sequential test and the confirmation. It judges a benchmark that has pairs, and returns how many it
  // wants in total. With `final`, no more will follow.
  std::function<std::size_t(PairedState&, bool final)> custom_test = {};
  bool is_gate = false;      // It only needs to know whether anything is slower.
  bool is_thorough = false;  // Four pairs that agree aren't enough.
  // Replaces take_pairs(), so that the metrics of a benchmark can share their launches.
  std::function<bool(std::span<PairedTask* const>, Deadline, const OnPair&)> take_pairs = {};
};

// Callbacks while a session runs. Each may be empty.
struct SamplingEvents {
  // `looked` is called for every pair of the sequential test, and `rechecked` for every pair of the confirmation. Both
  // get the fraction that's done and the seconds left.
  PairEvent looked = {}, rechecked = {};
  // Called before the first new pairs of these benchmarks. Large changes don't wait for the others, so it may be called
  // several times.
  std::function<void(PairedStates)> will_recheck = {};
  // Called when a benchmark's pairs so far stop counting, with one of them.
  std::function<void(std::span<const Launch> pair)> replaced = {};
};

// A session that returns to its caller at each slowdown.
class PairSampler {
 public:
  virtual ~PairSampler() = default;
  // Measures until another slowdown is confirmed and the self-checks are over. Returns null at the end.
  virtual const PairedState* next_slowdown() = 0;
  // Ends the session early, and judges the pairs so far.
  virtual void stop(bool is_interrupted) = 0;
};
std::unique_ptr<PairSampler> start_sampling(PairedStates states, Launcher& launcher, Random& random,
                                            const SamplingRule& rule, const SamplingEvents& events);

// If a signal interrupts the session, the states still get the judgement of the pairs that they have.
void sample_until_decided(PairedStates states, Launcher& launcher, Random& random, const SamplingRule& rule,
                          const SamplingEvents& events = {});

}  // namespace harness
