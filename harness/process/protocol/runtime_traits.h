// A language runtime's background work, such as garbage collection, affects how its benchmarks must be timed. A kind of
// suite registers such traits with RUNTIME_HABITS, next to its ADAPTER.
#pragma once

#include <functional>

#include "harness/process/process.h"
#include "harness/process/suite.h"

namespace harness {

inline constexpr double default_first_share = 0.125;

// Identifies the write() with which a tool reports a benchmark (sweep_barrier.h).
struct ResultMark {
  std::string_view text = {}, ending = {};
};

struct RuntimeTraits {
  SuiteKind kind;
  // The shortest repetition that gives steady times within a process.
  double least_repetition_s = 0;
  // Lifts the thread limit of a command that was prepared for a shared core. This shows whether the benchmark would use
  // several threads if it ran alone.
  std::function<void(Command&)> let_spread = {};
  // The first pairs of a benchmark measure for this fraction of the usual time. It's 1 if shorter pairs are useless.
  double first_share = default_first_share;
  // The runtime's linker can't put functions at all four offsets, so running a separate process for each offset would
  // shorten the batches for no benefit.
  bool has_random_alignment = false;
  // For a command that builds its program, runs it and deletes it: makes it leave that program in `folder`, with debug
  // information, so that a profile can be read.
  std::function<void(Command&, const std::string& folder)> keep_program = {};
  // Says why a suite lacks the clock for a shared core, if that clock is built into the program.
  std::string_view why_no_clock = {};
  // Both versions begin each benchmark together, so they can go through many in one process without drifting apart.
  bool stays_in_step = false;
  // All benchmarks whose names are equal up to the first slash belong to one function.
  bool has_sub_benchmarks = false;
  ResultMark result_mark = {};
  // Setup with the timer stopped also fills the time that the tool is asked for, and its samples have all their calls.
  bool counts_untimed_setup = false;
  // About how long the tool measures a benchmark by default. It's 0 if the tool takes a number of samples instead,
  // which may be over in a moment.
  double default_run_s = 0;
};

// These look up the traits of a kind, and use the defaults if it registered none.
double least_repetition_s(SuiteKind kind);
double first_share(SuiteKind kind);
bool has_random_alignment(SuiteKind kind);
bool stays_in_step(SuiteKind kind);
bool has_sub_benchmarks(SuiteKind kind);
ResultMark result_mark(SuiteKind kind);
bool counts_untimed_setup(SuiteKind kind);
double default_run_s(SuiteKind kind);
void let_spread(SuiteKind kind, Command& command);
void keep_program(SuiteKind kind, Command& command, const std::string& folder);
std::string_view why_no_clock(SuiteKind kind);

struct RuntimeTraitsRegistration {
  explicit RuntimeTraitsRegistration(RuntimeTraits traits);
};

}  // namespace harness

#define RUNTIME_HABITS static const ::harness::RuntimeTraitsRegistration runtime_habits_registration
