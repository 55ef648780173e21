#include "harness/text/gain_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <limits>

#include "harness/model/figure.h"

namespace harness {
namespace {

enum class GainUnit { percent, times_more, times_less };

// Returns the new value divided by the old one, or nothing if the old value is unknown or either isn't positive.
std::optional<double> new_to_old_ratio(double change, const Verdict& v) {
  if (v.base_median.value_or(0) <= 0) return std::nullopt;
  double ratio = 1 + change;
  if (v.series.better == Better::more) ratio = Figure(v.series).is_ratio() ? 1 / (1 + change) : 1 - change;
  return std::isfinite(ratio) && ratio > 0 ? std::optional(ratio) : std::nullopt;
}

// Returns the increase as a fraction of the old value, or infinity if that was 0.
double relative_increase(double change, const Verdict& v) {
  if (const std::optional<double> ratio = new_to_old_ratio(change, v)) return *ratio - 1;
  const double increase = v.series.better == Better::more ? -change : change;
  const bool was_zero = v.base_median == 0.0 && change != 0;
  return was_zero ? std::copysign(std::numeric_limits<double>::infinity(), increase) : increase;
}

GainUnit gain_unit(double change, const Verdict& v) {
  constexpr double min_factor = 2;
  const double ratio = new_to_old_ratio(change, v).value_or(1);
  return ratio >= min_factor       ? GainUnit::times_more
         : ratio <= 1 / min_factor ? GainUnit::times_less
                                   : GainUnit::percent;
}

std::string factor_text(double factor) { return fmt::format("{:.{}f}", factor, factor < 9.95 ? 1 : 0); }

// Returns the name of the metric, or "" if it only has a generic one.
std::string specific_metric_name(const Series& s) {
  if (!s.printed.empty()) return s.printed;
  return s.metric == "time" || s.metric == "value" || s.metric == s.unit ? "" : s.metric;
}

// A duration "takes less"; any other number, such as a latency, "is lower".
bool is_duration(const Series& s) {
  return s.kind == MetricKind::time && s.better == Better::less && specific_metric_name(s).empty();
}

const char* word_for_less(const Series& s) { return is_duration(s) ? "less" : "lower"; }
const char* word_for_more(const Series& s) { return is_duration(s) ? "more" : "higher"; }

const char* direction_word(double increase, const Series& s) {
  return increase > 0 ? word_for_more(s) : word_for_less(s);
}

// Returns a text such as "2.1 % less".
std::string percent_text(double change, const Verdict& v) {
  const double increase = relative_increase(change, v), size = std::abs(increase);
  return fmt::format("{:.{}f} % {}", 100 * size, size < 0.0995 ? 1 : 0, direction_word(increase, v.series));
}

// Returns "[1.6, 2.6]", or "[0.5 less, 0.4 more]" if the direction is uncertain, or "" if nothing changed at all.
std::string interval_in_percent(const RelativeChange& gain, const Verdict& v) {
  if (*gain.lo == 0 && *gain.hi == 0) return "";
  const auto [low, high] = std::minmax({100 * relative_increase(*gain.lo, v), 100 * relative_increase(*gain.hi, v)});
  if (low < 0 && high > 0)
    return fmt::format("[{:.1f} {}, {:.1f} {}]", -low, word_for_less(v.series), high, word_for_more(v.series));
  const auto [nearest, farthest] = std::minmax({std::abs(low), std::abs(high)});
  return fmt::format("[{:.1f}, {:.1f}]", nearest, farthest);
}

// Returns the gain in per cent, rounded to one decimal. Positive is better.
double gained_percent(double change, const Verdict& v) {
  const double increase = std::round(1000 * relative_increase(change, v)) / 10;
  return (v.series.better == Better::more ? increase : -increase) + 0.0;  // adding 0.0 turns -0 into 0
}

// Returns a text such as "43 times as fast".
std::string times_text(double change, const Verdict& v) {
  const double ratio = new_to_old_ratio(change, v).value_or(1);
  const bool is_time = is_duration(v.series);
  if (ratio > 1) return factor_text(ratio) + (is_time ? " times as long" : " times as high");
  return factor_text(1 / ratio) + (is_time ? " times as fast" : " times lower");
}

std::string interval_in_times(const RelativeChange& gain, const Verdict& v) {
  constexpr double not_a_number = std::numeric_limits<double>::quiet_NaN();
  const auto factor = [&](double change) {
    const double ratio = new_to_old_ratio(change, v).value_or(not_a_number);
    return gain_unit(gain.change, v) == GainUnit::times_more ? ratio : 1 / ratio;
  };
  const auto [low, high] = std::minmax({factor(*gain.lo), factor(*gain.hi)});
  return std::isfinite(low + high) ? fmt::format("[{}, {}]", factor_text(low), factor_text(high)) : "";
}

struct GainWording {
  std::string text;
  bool uses_as = false;  // the other version is introduced by "as" instead of "than"
};

GainWording wording_of(double change, const Verdict& v) {
  const bool is_time = is_duration(v.series);
  const std::string verb = is_time ? "takes " : "is ";
  const double increase = relative_increase(change, v);
  if (increase == 0) return {verb + (is_time ? "the same time" : "the same"), true};
  if (std::abs(increase) < 0.0005) return {verb + (is_time ? "about the same time" : "about the same"), true};
  if (std::isinf(increase)) return {verb + direction_word(increase, v.series)};
  const GainUnit unit = gain_unit(change, v);
  if (unit == GainUnit::percent) return {verb + percent_text(change, v)};
  const bool is_increase = unit == GainUnit::times_more;
  return {(is_increase ? verb : "is ") + times_text(change, v), is_time || is_increase};
}

std::string interval_in_words(const RelativeChange& gain, const Verdict& v) {
  if (!gain.lo || !gain.hi || std::isinf(relative_increase(gain.change, v))) return "";
  return gain_unit(gain.change, v) == GainUnit::percent ? interval_in_percent(gain, v) : interval_in_times(gain, v);
}

}  // namespace

std::string changed_name(const Series& series) {
  const std::string metric = specific_metric_name(series);
  return metric.empty() ? series.benchmark : series.benchmark + "'s " + metric;
}

std::string change_in_words(const RelativeChange& gain, const Verdict& v, const std::string& than) {
  const GainWording wording = wording_of(gain.change, v);
  const std::string interval = interval_in_words(gain, v);
  return wording.text + (than.empty() ? "" : (wording.uses_as ? " as " : " than ") + than) +
         (interval.empty() ? "" : " " + interval);
}

std::string gain_text(const RelativeChange& gain, const Verdict& v) {
  if (gain_unit(gain.change, v) != GainUnit::percent) return times_text(gain.change, v);
  if (const double increase = relative_increase(gain.change, v); std::isinf(increase))
    return direction_word(increase, v.series);
  return fmt::format("{:.1f} %", gained_percent(gain.change, v));
}

std::string gain_interval(const RelativeChange& gain, const Verdict& v) {
  if (!gain.lo || !gain.hi || std::isinf(relative_increase(gain.change, v))) return "";
  if (gain_unit(gain.change, v) != GainUnit::percent) return interval_in_times(gain, v);
  return fmt::format("[{:.1f}, {:.1f}]", gained_percent(*gain.hi, v), gained_percent(*gain.lo, v));
}

}  // namespace harness
