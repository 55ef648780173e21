// Progress on stderr: a bar with the time left on a terminal, a line now and then elsewhere; with --quiet, only
// remarks.
#pragma once

#include <chrono>
#include <optional>
#include <string>

#include "harness/model/listener.h"

namespace harness {

// " 63 %  12 s left  parse". Before anything is done, only what is being done now: nobody knows how long that takes.
std::string progress_text(double share, double left_s, const std::string& now);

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

class Progress : public Listener {
 public:
  explicit Progress(bool quiet);
  ~Progress() override;
  Progress(const Progress&) = delete;
  Progress& operator=(const Progress&) = delete;

  // A line of its own, above the bar.
  void say(const std::string& line) override;
  void remark(const std::string& line) override;
  // `share` of the current step is done, and `left_s` is the estimate of what remains. The share that's shown never
  // falls. Steps without an estimate show the time that they've taken instead.
  void show(double share, double left_s, const std::string& now) override;
  void show(const std::string& now);  // where nobody knows how much is left
  void clear();

 private:
  using Clock = std::chrono::steady_clock;

  bool is_due() const;
  void draw(std::string line);
  void show_with_time(const std::string& now);

  bool quiet_, terminal_;
  bool drawn_ = false;
  Clock::time_point last_, step_began_ = Clock::now();
  RisingShare share_;
};

}  // namespace harness
