// The time limit of a comparison, and its division among the steps.
#pragma once

#include <optional>

#include "harness/pairing/launcher.h"

namespace harness {

// `counting_share` is the fraction of the limit for counting, if times are measured too. `trying_share` is the fraction
// of the rest for calibration, which is cheap unless the machine is busy.
inline constexpr double counting_share = 0.5, trying_share = 0.4;

// The fractions of the remaining time for confirmations, the steps after the pairs, and the sequential test.
// Confirmations may use any time that the test leaves over, and the test may borrow from them while no benchmark looks
// slower or faster.
inline constexpr double recheck_share = 0.25, layout_share = 0.05, looks_share = 1 - recheck_share - layout_share;

// The time for pairs and all later steps.
struct TimeForPairs {
  double usual_s;
  double planned_s;  // if many benchmarks need confirmation
  double longest_s;  // if the first look takes longer than it should
};

class TimeLimit {
 public:
  static constexpr double default_s = 300;

  // Returns the time for the probes that find out which benchmarks call a changed function. They get half of the limit,
  // but at least 15 s even if the limit is tiny, because measuring a benchmark takes much longer than probing it.
  static double for_impact_trials_s(std::optional<double> set_s);
  // Returns the part of the limit that's left after those probes.
  static std::optional<double> after_entering_s(std::optional<double> set_s, double spent_s);

  // Starts the clock. Without `set_s`, a comparison gets the default, or as much as its plan needs.
  TimeLimit(std::optional<double> set_s, const Launcher& launcher)
      : set_s_(set_s), launcher_(launcher), start_(launcher.now()) {}

  // Returns the rest of an explicit limit, or else the whole default.
  double left_s() const;
  // Returns the seconds from now that calibration may take.
  double for_calibration_s() const;
  // Takes the expected durations of the first look at all benchmarks, of confirming all of them, and of the plain pairs
  // that follow.
  TimeForPairs for_pairs(double first_look_s, double confirmations_s, double plain_pairs_s = 0) const;

 private:
  const std::optional<double> set_s_;
  const Launcher& launcher_;
  const Deadline start_;
};

}  // namespace harness
