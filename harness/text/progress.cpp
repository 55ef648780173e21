#include "harness/text/progress.h"

#include <fmt/format.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include <algorithm>
#include <condition_variable>
#include <csignal>
#include <cstdio>
#include <limits>

#include "harness/text/build_display.h"
#include "harness/text/printable_text.h"
#include "harness/text/text.h"
#include "harness/text/utf8.h"

namespace harness {
namespace {

constexpr double min_redraw_interval_s = 0.1, max_redraw_interval_s = 1;

// Whoever read it may be gone: that is no reason to stop measuring.
void put(const std::string& text) { std::fputs(text.c_str(), stderr); }

int terminal_columns() {
  winsize size = {};
  return ioctl(STDERR_FILENO, TIOCGWINSZ, &size) == 0 && size.ws_col > 0 ? size.ws_col : 80;
}

}  // namespace

Progress::Progress(bool quiet, double max_silence_s)
    : quiet_(quiet),
      terminal_(isatty(STDERR_FILENO) == 1),
      max_silence_s_(terminal_ ? max_redraw_interval_s : max_silence_s) {
  build_display() = [this](const std::string& line) { show(line); };
  if (!quiet_) drawer_ = std::jthread([this](const std::stop_token& stop) { keep_drawing(stop); });
}

Progress::~Progress() {
  build_display() = {};
  clear();
}

void Progress::say(const std::string& line) {
  if (quiet_) return;
  remark(line);
  const std::lock_guard lock(mutex_);
  line_.begin_step(last_output_s_, line);
}

void Progress::begin_step(const std::string& description) {
  if (logs_steps_) return say(description);
  const std::lock_guard lock(mutex_);
  is_paused_ = false;
  line_.begin_step(elapsed_s(), description);
  if (terminal_) draw_if_older_than(min_redraw_interval_s);
}

void Progress::remark(const std::string& line) {
  const std::lock_guard lock(mutex_);
  erase_bar();
  put(visible_lines(line) + "\n");
  is_paused_ = false;
  last_output_s_ = elapsed_s();
}

void Progress::show(double share, double left_s, const std::string& now) {
  const std::lock_guard lock(mutex_);
  is_paused_ = false;
  line_.update(elapsed_s(), share, left_s, now);
  draw_if_older_than(terminal_ ? min_redraw_interval_s : allowed_silence_s());
}

void Progress::show(const std::string& now) { show(0, std::numeric_limits<double>::infinity(), now); }

void Progress::clear() {
  const std::lock_guard lock(mutex_);
  erase_bar();
  is_paused_ = true;
}

double Progress::elapsed_s() const { return std::chrono::duration<double>(Clock::now() - start_).count(); }

void Progress::keep_drawing(const std::stop_token& stop) {
  sigset_t signals;
  sigfillset(&signals);
  pthread_sigmask(SIG_BLOCK, &signals, nullptr);  // A signal has to interrupt the threads that work.
  std::condition_variable_any stopped;
  std::unique_lock lock(mutex_);
  while (!stop.stop_requested()) {
    draw_if_older_than(allowed_silence_s());
    const double wait_s = is_paused_ ? max_silence_s_ : last_output_s_ + allowed_silence_s() - elapsed_s();
    stopped.wait_for(lock, stop, std::chrono::duration<double>(wait_s), [] { return false; });
  }
}

void Progress::draw_if_older_than(double age_s) {
  const double at_s = elapsed_s();
  if (quiet_ || is_paused_ || at_s - last_output_s_ < age_s) return;
  last_output_s_ = at_s;
  const std::string line = visible(line_.text(at_s, terminal_));
  if (!terminal_) return put(line + "\n");
  put(fmt::format("\r{}\033[K", first_columns(line, std::size_t(terminal_columns() - 1))));
  drawn_ = true;
}

double Progress::allowed_silence_s() const {
  return terminal_ ? max_silence_s_ : std::max(max_silence_s_, log_interval_s(last_output_s_));
}

void Progress::erase_bar() {
  if (drawn_) put("\r\033[K");
  drawn_ = false;
}

}  // namespace harness
