// What the runtime of a language does beside the benchmark, such as collecting garbage, decides how its times have to
// be taken. A kind of suite whose runtime has such habits announces them with RUNTIME_HABITS, beside its ADAPTER.
#pragma once

#include <functional>

#include "harness/suite/process.h"
#include "harness/suite/suite.h"

namespace harness {

inline constexpr double default_first_share = 0.125;

struct RuntimeHabits {
  SuiteKind kind;
  // How long one repetition measures at least, until the times of a process are steady.
  double least_repetition_s = 0;
  // Gives a command that was prepared for a shared core as many threads as it would have alone, to see whether it wants
  // them.
  std::function<void(Command&)> let_spread = {};
  // The first pairs of a benchmark measure for this share of the usual time. It's 1 if shorter ones are useless.
  double first_share = default_first_share;
  // Its linker can't put functions at a chosen offset, so a process for each offset would only shorten the batches.
  bool has_random_alignment = false;
};

// Those of a kind; where it has none, nothing is asked for.
double least_repetition_s(SuiteKind kind);
double first_share(SuiteKind kind);
bool has_random_alignment(SuiteKind kind);
void let_spread(SuiteKind kind, Command& command);

struct RuntimeHabitsRegistration {
  explicit RuntimeHabitsRegistration(RuntimeHabits habits);
};

}  // namespace harness

#define RUNTIME_HABITS static const ::harness::RuntimeHabitsRegistration runtime_habits_registration
