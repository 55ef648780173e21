#include "harness/text/progress_line.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "harness/text/text.h"

namespace harness {
namespace {

constexpr std::size_t bar_width = 24;
constexpr double slack_s = 5, slack_share = 0.25;  // An estimate may be too low by the larger of these.
constexpr double probation_s = 20;  // After a wrong estimate, the next one has to hold this long before it's shown.

}  // namespace

std::string progress_text(double share, double left_s, const std::string& now) {
  if (!std::isfinite(left_s) && share <= 0) return now;
  const std::string left = std::isfinite(left_s) ? duration_text(left_s) + " left  " : "";
  return fmt::format("{:3.0f} %  {}{}", 100 * std::clamp(share, 0.0, 0.99), left, now);
}

double log_interval_s(double at_s) {
  constexpr double max_interval_s = 180;
  return std::min(at_s / 2, max_interval_s);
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

void ProgressLine::begin_step(double at_s, const std::string& description) {
  step_began_s_ = at_s;
  now_ = description;
  end_s_.reset();
}

void ProgressLine::update(double at_s, double share, double left_s, const std::string& now) {
  now_ = now;
  share_ = share;
  end_s_ = std::isfinite(left_s) ? std::optional(at_s + left_s) : std::nullopt;
  if (!end_s_) return;
  if (promised_end_s_ && *end_s_ > *promised_end_s_ + std::max(slack_s, slack_share * left_s)) {
    trusted_from_s_ = at_s + probation_s;
    promised_end_s_.reset();
  }
  promised_end_s_ = std::min(promised_end_s_.value_or(*end_s_), *end_s_);
}

std::string ProgressLine::text(double at_s, bool has_bar) {
  if (!end_s_ || at_s < trusted_from_s_ || at_s > *end_s_ + 1) {
    // A log keeps its earlier lines, so its times mustn't start again with each step.
    const double elapsed_s = has_bar ? at_s - step_began_s_ : at_s;
    return fmt::format("  {} so far  {}", duration_text(elapsed_s), now_.empty() ? "starting" : now_);
  }
  const double left_s = std::max(0.0, *end_s_ - at_s);
  const std::optional<double> share = rising_share_.next(share_);
  // A share never falls, so it may be far ahead of an estimate that has grown.
  constexpr double max_lead = 0.1;
  if (!share || (*share - max_lead) * *end_s_ > at_s) return "  " + duration_text(left_s) + " left  " + now_;
  const std::size_t filled = std::min(bar_width - 1, std::size_t(*share * bar_width));
  const std::string bar = fmt::format("[{}{}] ", std::string(filled, '#'), std::string(bar_width - filled, '-'));
  return (has_bar ? bar : "") + progress_text(*share, left_s, now_);
}

}  // namespace harness
