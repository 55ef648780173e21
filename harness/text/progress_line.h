// Writes the progress line. It shows the time that's left while that estimate holds, and otherwise the time so far. All
// times are seconds since the command began.
#pragma once

#include <optional>
#include <string>

namespace harness {

// Returns " 63 %  12 s left  parse". Without an estimate, and before anything is done, it returns only `now`. The
// percentage stops at 99, because checks may follow the last step that has an estimate.
std::string progress_text(double share, double left_s, const std::string& now);

// Returns how long a log waits for its next line, if the last one came at `at_s`. The wait grows, so that a long gate
// doesn't fill the log, but stays far below the ten minutes after which some CI services end a silent job.
double log_interval_s(double at_s);

// Turns the shares of consecutive steps, whose estimates change, into one share that never falls.
class RisingShare {
 public:
  // If `share` is less than the last one, the rest of its step is spread over the rest of the bar. Returns nothing once
  // more work has turned up after the bar was all but full, since a bar that stands at 99 % would mislead.
  std::optional<double> next(double share);

 private:
  double last_ = 0, shown_ = 0;
  bool has_run_out_ = false;
};

class ProgressLine {
 public:
  void begin_step(double at_s, const std::string& description = "");
  // `share` of the step is done, and `left_s` is infinite if there's no estimate.
  void update(double at_s, double share, double left_s, const std::string& now);
  std::string text(double at_s, bool has_bar);

 private:
  std::string now_;
  double step_began_s_ = 0, share_ = 0;
  std::optional<double> end_s_;           // the latest estimate of the end
  std::optional<double> promised_end_s_;  // the earliest estimate since one turned out to be wrong
  double trusted_from_s_ = 0;
  RisingShare rising_share_;
};

}  // namespace harness
