#include "harness/text/progress.h"

#include <fmt/format.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include <algorithm>
#include <cmath>
#include <cstdio>

#include "harness/text/build_display.h"
#include "harness/text/printable_text.h"
#include "harness/text/text.h"

namespace harness {
namespace {

constexpr auto redraw_interval = std::chrono::milliseconds(100);
constexpr auto line_interval = std::chrono::seconds(15);
constexpr int bar_width = 24;

// Whoever read it may be gone: that is no reason to stop measuring.
void put(const std::string& text) { std::fputs(text.c_str(), stderr); }

int terminal_columns() {
  winsize size = {};
  return ioctl(STDERR_FILENO, TIOCGWINSZ, &size) == 0 && size.ws_col > 0 ? size.ws_col : 80;
}

}  // namespace

std::string progress_text(double share, double left_s, const std::string& now) {
  if (!std::isfinite(left_s) && share <= 0) return now;
  const std::string left = std::isfinite(left_s) ? duration_text(left_s) + " left  " : "";
  return fmt::format("{:3.0f} %  {}{}", 100 * std::clamp(share, 0.0, 1.0), left, now);
}

std::optional<double> RisingShare::next(double share) {
  constexpr double nearly_full = 0.95;
  share = std::clamp(share, 0.0, 1.0);
  if (share > last_) shown_ += (1 - shown_) * (share - last_) / (1 - last_);
  // Small falls are noise of the estimate, and following them would make the bar run ahead.
  constexpr double least_fall = 0.1;
  const bool has_fallen = share < last_ - least_fall;
  has_run_out_ = has_run_out_ || (has_fallen && shown_ >= nearly_full);
  if (has_fallen || share > last_) last_ = share;
  return has_run_out_ ? std::nullopt : std::optional(shown_);
}

Progress::Progress(bool quiet)
    : quiet_(quiet), terminal_(isatty(STDERR_FILENO) == 1), last_(Clock::now() - redraw_interval) {
  if (!terminal_) last_ = Clock::now();
  build_display() = [this](const std::string& line) { show_with_time(line); };
}

Progress::~Progress() {
  build_display() = {};
  clear();
}

void Progress::say(const std::string& line) {
  if (!quiet_) remark(line);
}

void Progress::remark(const std::string& line) {
  clear();
  step_began_ = Clock::now();
  put(visible_lines(line) + "\n");
}

void Progress::show(double share, double left_s, const std::string& now) {
  if (!std::isfinite(left_s)) return show_with_time(now);
  if (!is_due()) return;
  const std::optional<double> shown = share_.next(share);
  if (!shown) return draw(duration_text(left_s) + " left  " + now);
  const int filled = int(std::lround(*shown * bar_width));
  const std::string bar =
      fmt::format("[{}{}] ", std::string(std::size_t(filled), '#'), std::string(std::size_t(bar_width - filled), '-'));
  draw((terminal_ ? bar : "") + progress_text(*shown, left_s, now));
}

void Progress::show(const std::string& now) { draw(now); }

void Progress::show_with_time(const std::string& now) {
  const std::chrono::duration<double> taken = Clock::now() - step_began_;
  draw(fmt::format("  {} so far  {}", duration_text(taken.count()), now));
}

bool Progress::is_due() const {
  return !quiet_ &&
         Clock::now() - last_ >= (terminal_ ? Clock::duration(redraw_interval) : Clock::duration(line_interval));
}

void Progress::draw(std::string line) {
  if (!is_due()) return;
  last_ = Clock::now();
  line = visible(line);
  if (!terminal_) {
    put(line + "\n");
    return;
  }
  const auto columns = std::size_t(terminal_columns());
  if (width(line) >= columns) line.resize(columns - 1);
  fmt::print(stderr, "\r{}\033[K", line);
  std::fflush(stderr);
  drawn_ = true;
}

void Progress::clear() {
  if (drawn_) fmt::print(stderr, "\r\033[K");
  drawn_ = false;
}

}  // namespace harness
