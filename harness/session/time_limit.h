// How long a comparison may take, and which share of that each of its steps gets.
#pragma once

#include <optional>

#include "harness/launches/launcher.h"

namespace harness {

// To count, where times are measured too; and of what this leaves, to try each benchmark once, which is cheap unless
// the machine is busy.
inline constexpr double counting_share = 0.5, trying_share = 0.4;

// Shares of the rest. What the looks leave of theirs is for the new pairs, too. As long as nothing has to be confirmed,
// it's the other way round.
inline constexpr double recheck_share = 0.25, layout_share = 0.05, looks_share = 1 - recheck_share - layout_share;

// What pairs may take, with all that follows them.
struct TimeForPairs {
  double usual_s;
  double planned_s;  // if much has to be measured again
  double longest_s;  // if the first look takes longer than it should
};

class TimeLimit {
 public:
  static constexpr double default_s = 300;

  // The time for trials that show which benchmarks enter a changed function. They get half of a limit, but
  // some seconds even of a tiny one, because measuring a benchmark takes much longer than such a trial.
  static double for_entering_s(std::optional<double> set_s);
  // The part of a limit that's left after those trials.
  static std::optional<double> after_entering_s(std::optional<double> set_s, double spent_s);

  // Begins now. Where nobody `set` one, a comparison has the default, or what its plan needs.
  TimeLimit(std::optional<double> set_s, const Launcher& launcher)
      : set_s_(set_s), launcher_(launcher), start_(launcher.now()) {}

  // What is left of one that was set; else all of the default.
  double left_s() const;
  // Until when benchmarks are tried, from now on.
  double for_trials_s() const;
  // By what the first look at all benchmarks takes, and new pairs of all of them.
  TimeForPairs for_pairs(double first_look_s, double rechecks_s) const;

 private:
  const std::optional<double> set_s_;
  const Launcher& launcher_;
  const Deadline start_;
};

}  // namespace harness
