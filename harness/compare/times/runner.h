// The interface of sessions that earlier versions offered, with one type for benchmarks, self-checks and metrics.
// swarmperf itself uses sampling.h, and compat/harness/runner.cpp translates between the two.
#pragma once

#include <functional>
#include <limits>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "harness/compare/time_limit.h"
#include "harness/config/policy.h"
#include "harness/gate/verdict.h"
#include "harness/pairing/pairs.h"

namespace harness {

struct ReportedMetric;

// A benchmark or a self-check, and its results so far. The caller fills in `measured`.
struct BenchmarkState {
  PairedTask measured;
  bool is_control = false;  // a self-check, which is judged but never confirmed
  gate::Judged judged = {};
  gate::Tolerance tolerance = 0.0;
  PairedTask fresh = {};                                 // the confirmation's new pairs
  std::optional<gate::ConfirmationResult> recheck = {};  // the confirmation's result
  std::string remark = {};                               // a note for the user
  std::optional<double> layout_spread = {};
  bool does_same_work = false;          // only settle_by_counts() sets this
  double usual_pairs = 0;               // how many pairs decided it in earlier sessions; 0 if there were none
  std::optional<Task> usual_task = {};  // the task as calibrated, if its pairs are short plain runs
  PairedTask long_pairs = {};
  bool needs_long_run = false;  // long pairs have neither agreed with the short ones nor replaced them yet
  std::string long_run_note = {};
  double long_run_discrepancy = 0;          // unused
  std::string long_run_contradiction = {};  // why a slowdown of the short pairs isn't confirmed, if long pairs doubt it
  bool isolates_long_run = false;           // long pairs get processes of their own, even if the suite starts slowly
  bool has_quieter_pairs = false;           // make_pairs_quieter() has changed the task
  std::size_t far_slower_pairs = 0;         // time ran out after so many pairs, which were all far slower; else 0
  std::size_t cheap_pairs = 0;              // up to this total, the session can afford its pairs
  bool has_late_looks = false;              // It has gone on beyond the usual looks for that reason.
  std::vector<std::string> steps = {};      // the steps that the rule took, in words
  bool skips_long_run = false;              // Another benchmark of its function has the long pair.
  bool has_long_runs_in_turn = false;       // Its long pairs don't share a core, although its short ones do.
  PairedTask replaced = {};                 // the short pairs, once long ones have replaced them
  double replaced_change = 0;               // the median of their differences
  std::shared_ptr<const ReportedMetric> metric = {};  // unused
  std::size_t pairs_without_metric = 0;               // unused

  const std::string& name() const { return measured.name(); }
};

struct SessionRule {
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
  std::function<std::size_t(BenchmarkState&, bool final)> custom_test = {};
  bool is_gate = false;      // It only needs to know whether anything is slower.
  bool is_thorough = false;  // Four pairs that agree aren't enough.
};

// Callbacks while a session runs. Each may be empty.
struct SessionEvents {
  // `looked` is called for every pair of the sequential test, and `rechecked` for every pair of the confirmation. Both
  // get the fraction that's done and the seconds left.
  PairEvent looked = {}, rechecked = {};
  // Called before the first new pairs of these benchmarks. Large changes don't wait for the others, so it may be called
  // several times.
  std::function<void(std::span<BenchmarkState* const>)> will_recheck = {};
  // Called as soon as a slowdown is confirmed and the self-checks are over. If it returns true, the session ends.
  std::function<bool(const BenchmarkState&)> found_slower = {};
};

// A session that returns to its caller at each slowdown, instead of calling `found_slower`.
class RunningSession {
 public:
  virtual ~RunningSession() = default;
  // Measures until another slowdown is confirmed and the self-checks are over. Returns null at the end.
  virtual const BenchmarkState* next_slowdown() = 0;
  // Ends the session early, and judges the pairs so far.
  virtual void stop(bool is_interrupted) = 0;
};
std::unique_ptr<RunningSession> start_session(std::span<BenchmarkState> states, Launcher& launcher, Random& random,
                                              const SessionRule& rule, const SessionEvents& events);

// If a signal interrupts the session, the states still get the judgement of the pairs that they have.
void run_session(std::span<BenchmarkState> states, Launcher& launcher, Random& random, const SessionRule& rule,
                 const SessionEvents& events = {});

// Returns the session's results for a benchmark, for gate::decide().
gate::Evidence evidence_of(const BenchmarkState& state);

// How many pairs the first look needs: only one if all launches of a version have the same value.
std::size_t first_look_of(const Task& task);

// Returns the values of the primary series, one per pair and side.
gate::Contrast contrast_of(const PairedTask& task);

}  // namespace harness

#include "compat/names/runner.h"
