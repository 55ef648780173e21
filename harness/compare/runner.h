// Runs a session: it measures pairs until each benchmark is decided or time runs out, and then measures new pairs of
// the benchmarks that look slower or faster. gate, ab, bisect, comparisons of files and the simulations of validate all
// use this code, each with its own launcher. docs/judging.md explains the rule, and sequential_test.h, long_runs.h and
// confirmation.h implement its parts. time_budget.h rations the time.
#pragma once

#include <functional>
#include <limits>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "harness/compare/time_limit.h"
#include "harness/config/policy.h"
#include "harness/gate/verdict.h"
#include "harness/pairing/pairs.h"

namespace harness {

// A benchmark and its results so far. The caller fills in `measured`.
struct BenchmarkState {
  PairedTask measured;
  bool is_control = false;  // a self-check, which is judged but never confirmed
  gate::Judged judged = {};
  gate::Tolerance tolerance = 0.0;
  PairedTask fresh = {};                                 // the confirmation's new pairs
  std::optional<gate::ConfirmationResult> recheck = {};  // the confirmation's result
  std::string remark = {};                               // a note for the user
  std::optional<double> layout_spread = {};
  bool does_same_work = false;          // according to counted instructions
  double usual_pairs = 0;               // how many pairs decided it in earlier sessions; 0 if there were none
  std::optional<Task> usual_task = {};  // the full-length task, if the first pairs are shortened
  PairedTask long_pairs = {};
  bool needs_long_run = false;  // long pairs have neither agreed with the short ones nor replaced them yet
  std::string long_run_note = {};
  double long_run_discrepancy = 0;          // long pairs minus short ones, as a log ratio; 0 unless they disagree
  std::string long_run_contradiction = {};  // why a slowdown of the short pairs isn't confirmed, if long pairs doubt it
  bool isolates_long_run = false;           // long pairs get processes of their own, even if the suite starts slowly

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
};

// Callbacks while a session runs. Each may be empty.
struct SessionEvents {
  // `looked` is called for every pair of the sequential test, and `rechecked` for every pair of the confirmation. Both
  // get the fraction that's done and the seconds left.
  PairEvent looked = {}, rechecked = {};
  // Called before the confirmation's first pair.
  std::function<void(std::span<BenchmarkState* const>)> will_recheck = {};
};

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
