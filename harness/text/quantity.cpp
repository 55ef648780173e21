#include "harness/text/quantity.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <cstdlib>
#include <cstring>

#include "harness/model/figure.h"
#include "harness/text/metric_direction.h"
#include "harness/text/rate.h"
#include "harness/text/rounding.h"
#include "harness/text/text.h"

namespace harness {
namespace {

constexpr double min_ratio_shown_as_factor = 100;  // applies to both increases and decreases

// Formats about four significant digits. Only values below 0.0001 get an exponent.
std::string four_significant_digits(double value) {
  if (value == 0) return "0";
  const double size = std::abs(value);
  if (size < 0.1) return fmt::format("{:.4g}", value);
  const int decimals = size >= 1000 ? 0 : size >= 100 ? 1 : size >= 10 ? 2 : 3;
  return fmt::format("{:.{}f}", value, decimals);
}

// An availability of 99.999 % isn't 100 %, so values between 99.9 and 100 get more digits.
std::string percent_digits(double percent) {
  if (std::abs(percent) >= 1000) return four_significant_digits(percent);
  return fmt::format("{:.{}g}", percent, percent > 99.9 && percent < 100 ? 7 : 4);
}

// A long unit, such as "instructions", is separated by a space from the number and from a prefix such as k or M.
bool is_long_unit(const std::string& unit) { return unit.size() > 4; }

Quantity amount_quantity(double difference, const Series& series) {
  Quantity size = quantity(std::abs(difference), shown_unit(series), false);
  size.number.insert(0, 1, difference < 0 && size.number != "0" ? '-' : '+');
  return size;
}

Quantity ratio_quantity(double ratio, MetricKind kind, int decimals = 1) {
  const bool is_increase = ratio > 1;
  const double factor = is_increase ? ratio : 1 / ratio;
  if (std::isfinite(factor) && factor >= min_ratio_shown_as_factor) {
    const char* const suffix = kind == MetricKind::time ? (is_increase ? "x slower" : "x faster")
                               : is_increase            ? "x more"
                                                        : "x less";
    return {factor < 1e9 ? fmt::format("{:.0f}", factor) : fmt::format("{:.1e}", factor), suffix};
  }
  const double percent = 100 * (ratio - 1);
  return {fmt::format("{:+.{}f}", percent == 0 || std::abs(percent) < 0.05 ? 0.0 : percent, decimals), " %"};
}

}  // namespace

bool utf8_locale() {
  for (const char* name : {"LC_ALL", "LC_CTYPE", "LANG"}) {
    const char* value = std::getenv(name);
    if (value == nullptr || *value == 0) continue;
    return strcasestr(value, "UTF-8") != nullptr || strcasestr(value, "UTF8") != nullptr;
  }
  return false;
}

UnitScale scale_of(double value, const std::string& unit, bool utf8) {
  const double size = std::abs(value);
  if (unit == share_unit) return {100, 1, " %"};
  if (unit == "s") {
    if (size < 1e-6) return {1e9, 1, " ns"};
    if (size < 1e-3) return {1e6, 1, utf8 ? " µs" : " us"};
    return size < 1 ? UnitScale{1e3, 1, " ms"} : UnitScale{1, 1, " s"};
  }
  if (unit == "B") {
    if (size < 1024) return {1, 1, " B"};
    if (size < 1048576) return {1, 1024, " KiB"};
    return size < 1073741824 ? UnitScale{1, 1048576, " MiB"} : UnitScale{1, 1073741824, " GiB"};
  }
  double by = 1;
  std::string prefix;
  for (const auto& [limit, suffix] : {std::pair{1e9, " G"}, {1e6, " M"}, {1e4, " k"}}) {
    if (size < limit) continue;
    by = limit == 1e4 ? 1e3 : limit;
    prefix = suffix;
    break;
  }
  if (unit == "1" || unit.empty()) return {1, by, prefix};
  if (unit == "1/s") return {1, by, prefix.empty() ? " /s" : prefix + "/s"};
  return {1, by, prefix.empty() || is_long_unit(unit) ? prefix + " " + unit : prefix + unit};
}

Quantity quantity(double value, const std::string& unit, bool utf8) {
  if (std::isinf(value)) return {value > 0 ? "inf" : "-inf"};
  const UnitScale scale = scale_of(value, unit, utf8);
  if (unit == "B" && scale.by == 1) return {fmt::format("{}", std::llround(value)), scale.unit};
  if (unit == "allocations" && scale.by == 1 && value == std::round(value))
    return {fmt::format("{:.0f}", value), scale.unit};
  if (unit == share_unit) return {percent_digits(value * scale.times), scale.unit};
  return {four_significant_digits(value * scale.times / scale.by), scale.unit};
}

Quantity change_quantity(double change, const Series& series, double base, int percent_decimals) {
  const auto rate = ratio_of_rate(change, series, base);
  const Figure figure(series);
  change = figure.turned(change);
  if (std::isinf(base) && change != 0) return {"from inf"};
  if (std::isinf(change) && !figure.is_ratio()) return {change > 0 ? "to inf" : "to -inf"};
  if (figure.is_ratio() && std::isinf(std::exp(std::abs(change)))) return {change > 0 ? "from 0" : "to 0"};
  if (rate)
    return ratio_quantity(std::max(*rate, 0.0), series.kind,
                          percent_decimals);  // A wide interval may reach below zero.
  if (figure.is_ratio()) return ratio_quantity(std::exp(change), series.kind, percent_decimals);
  if (series.kind == MetricKind::share) {
    const double points = 100 * change;
    return {fmt::format("{:+.1f}", points == 0 || std::abs(points) < 0.05 ? 0.0 : points), " points"};
  }
  if (series.judged && has_own_words(series)) {
    if (base > 0 && base + change > 0) return ratio_quantity(1 + change / base, series.kind, percent_decimals);
    return amount_quantity(change, series);
  }
  if (!is_long_unit(series.unit)) return {fmt::format("{:+g}", change)};
  if (series.unit != "instructions" && series.mode == Mode::time)
    return {fmt::format("{:+.4g}", change == 0 ? 0.0 : change), " " + series.unit};
  const double hundredths = std::round(100 * change) / 100;  // smaller fractions of an instruction are meaningless
  if (std::abs(hundredths) >= 1000) return {fmt::format("{:+.0f}", hundredths), " " + series.unit};
  return {fmt::format("{:+.4g}", hundredths == 0 ? 0.0 : hundredths), " " + series.unit};
}

std::string joined(const Quantity& first, const std::string& between, const Quantity& second) {
  return (first.unit == second.unit ? first.number : first.text()) + between + second.text();
}

std::optional<ChangeRange> change_range(const Verdict& v) {
  const double base = v.base_median.value_or(0);
  const bool is_inverted = v.series.better == Better::more;
  // Both ends are written like the change itself, which has no ratio if a count begins or ends at zero.
  const Figure figure(v.series);
  const bool is_count = figure.scale == Figure::Scale::difference && v.series.judged && has_own_words(v.series) &&
                        !ratio_of_rate(0, v.series, base);
  const bool is_amount = is_count && !figure.ratio(v.change.value_or(0), base);
  const auto format_bound = [&](const std::optional<double>& value, const char* unbounded) {
    if (!value) return Quantity{unbounded};
    if (is_amount && std::isfinite(*value)) return amount_quantity(figure.turned(*value), v.series);
    // An interval may reach below zero, although the values don't.
    if (is_count && std::isfinite(*value) && !figure.ratio(*value, base)) return ratio_quantity(0, v.series.kind);
    if (!std::isinf(*value)) return rounded_change(*value, v);
    const bool is_decrease = (*value < 0) != is_inverted;
    return is_decrease && figure.is_ratio() ? ratio_quantity(0, v.series.kind) : Quantity{is_decrease ? "-inf" : "inf"};
  };
  if (v.error.value_or(0) == 0 && v.lo == v.hi) {
    if (!v.change) return std::nullopt;
    const Quantity exact_change = format_bound(v.lo, "");
    return ChangeRange{true, true, exact_change, exact_change};
  }
  return ChangeRange{false, v.lo || v.hi, format_bound(is_inverted ? v.hi : v.lo, "-inf"),
                     format_bound(is_inverted ? v.lo : v.hi, "inf")};
}

std::string lower_confidence_text(const Verdict& v) {
  constexpr double usual_error = 0.01;
  constexpr std::int64_t first_look = 8;
  const bool is_lower = v.pairs > 0 && v.pairs < first_look && v.lo && v.hi && v.error.value_or(0) > usual_error;
  return is_lower ? fmt::format("{:.3g} % confidence", 100 - 200 * *v.error) : "";
}

std::string range_text(const Verdict& v) {
  const auto range = change_range(v);
  if (!range) return "";
  if (!range->is_known) return unknown_interval;
  if (range->is_exact) return std::string(exact_interval);
  const std::string level = lower_confidence_text(v);
  return joined(range->least, " to ", range->most) + (level.empty() ? "" : " (" + level + ")");
}

}  // namespace harness
