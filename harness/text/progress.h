// Shows progress on stderr: a bar on a terminal, and a line now and then elsewhere. With --quiet, it only shows
// remarks. A thread repeats the line whenever it's due, so a step needn't report anything to show that it's still
// running.
#pragma once

#include <chrono>
#include <mutex>
#include <string>
#include <thread>

#include "harness/text/progress_line.h"
#include "harness/text/step_listener.h"

namespace harness {

class Progress : public StepListener {
 public:
  // A log gets a line after `max_silence_s` without one. The longer a command runs, the longer that gets.
  explicit Progress(bool quiet, double max_silence_s = 14);
  ~Progress() override;
  Progress(const Progress&) = delete;
  Progress& operator=(const Progress&) = delete;

  // A line of its own, above the bar.
  void say(const std::string& line) override;
  void remark(const std::string& line) override;
  void begin_step(const std::string& description) override;
  // Gives each step a line of its own.
  void log_steps() { logs_steps_ = true; }
  // `share` of the current step is done, and `left_s` is the estimate of what remains. The share that's shown never
  // falls. Steps without an estimate show the time that they've taken instead.
  void show(double share, double left_s, const std::string& now) override;
  void show(const std::string& now);  // where nobody knows how much is left
  // Removes the bar, and shows nothing until the next call. Call this before printing anything else.
  void clear();

 private:
  using Clock = std::chrono::steady_clock;

  double elapsed_s() const;
  void keep_drawing(const std::stop_token& stop);
  // These need the mutex.
  void draw_if_older_than(double age_s);
  void erase_bar();
  double allowed_silence_s() const;

  const bool quiet_, terminal_;
  const double max_silence_s_;
  const Clock::time_point start_ = Clock::now();
  std::mutex mutex_;
  bool drawn_ = false, is_paused_ = false, logs_steps_ = false;
  double last_output_s_ = 0;
  ProgressLine line_;
  std::jthread drawer_;
};

}  // namespace harness
