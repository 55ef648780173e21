#include "harness/text/effect_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <limits>
#include <optional>
#include <regex>

#include "harness/model/figure.h"
#include "harness/model/memory_metrics.h"
#include "harness/text/quantity.h"
#include "harness/text/rate.h"
#include "harness/text/row_values.h"
#include "harness/text/text.h"

namespace harness {
namespace {

constexpr double min_ratio_as_factor = 2;  // at or above this ratio, "2.9 times" is easier to picture than "+190 %"

// Returns the new value divided by the old one, or nothing if the change has no such ratio.
std::optional<double> ratio_of(const Verdict& v) {
  if (!v.change || v.series.kind == MetricKind::share) return std::nullopt;
  return Figure(v.series).ratio(*v.change, v.base_median.value_or(0));
}

std::string percent_change_text(double ratio) {
  const double size = 100 * std::abs(ratio - 1);
  return fmt::format("{:.{}f} %", size, size < 9.95 ? 1 : 0);
}

std::string times_factor_text(double ratio) { return fmt::format("{:.{}f} times", ratio, ratio < 9.95 ? 1 : 0); }

// Describes a change in a duration, where shorter is better.
std::string effect_on_time(double ratio) {
  if (ratio >= min_ratio_as_factor) return fmt::format("takes {} as long", times_factor_text(ratio));
  if (ratio <= 1 / min_ratio_as_factor) return fmt::format("is {} as fast", times_factor_text(1 / ratio));
  return fmt::format("is {} {}", percent_change_text(ratio), ratio > 1 ? "slower" : "faster");
}

std::string effect_on_rate(double ratio) {
  if (ratio >= min_ratio_as_factor) return fmt::format("is {} as fast", times_factor_text(ratio));
  return fmt::format("is {} {}", percent_change_text(ratio), ratio < 1 ? "slower" : "faster");
}

std::string effect_on_memory(double ratio) {
  if (ratio >= min_ratio_as_factor) return fmt::format("needs {} the memory", times_factor_text(ratio));
  return fmt::format("needs {} {} memory", percent_change_text(ratio), ratio > 1 ? "more" : "less");
}

std::string effect_on_size(double ratio) {
  if (ratio >= min_ratio_as_factor) return fmt::format("is {} as large", times_factor_text(ratio));
  return fmt::format("is {} {}", percent_change_text(ratio), ratio > 1 ? "larger" : "smaller");
}

// Describes any other number, whichever direction is better.
std::string effect_on_number(double ratio) {
  if (ratio >= min_ratio_as_factor) return fmt::format("is {} as high", times_factor_text(ratio));
  return fmt::format("is {} {}", percent_change_text(ratio), ratio > 1 ? "higher" : "lower");
}

std::string effect_on_count(double ratio, const std::string& metric) {
  if (ratio >= min_ratio_as_factor) return fmt::format("needs {} as many {}", times_factor_text(ratio), metric);
  return fmt::format("needs {} {} {}", percent_change_text(ratio), ratio > 1 ? "more" : "fewer", metric);
}

std::string effect_of_leak(const LeakKind& kind, double base, double head) {
  const auto amount = [&](double value) {
    return !kind.is_bytes() ? fmt::format("{:g}", value)
           : value < 1000   ? fmt::format("{:.3g} B", value)
                            : with_unit(value, "B");
  };
  const std::string before = base > head / 100 ? " instead of " + amount(base) : "";
  if (kind.is_bytes()) return fmt::format("retains {}{} per call{}", amount(head), kind.state, before);
  if (before.empty() && head > 0 && head < 0.6)
    return fmt::format("leaves a {}{} every {:.0f} calls", kind.noun, kind.state, 1 / head);
  if (before.empty() && std::abs(head - 1) < 0.15)
    return fmt::format("leaves a {}{} in each call", kind.noun, kind.state);
  return fmt::format("leaves {} {}s{} in each call{}", amount(head), kind.noun, kind.state, before);
}

// The caller names the metric. Its words come from its kind and its name, because a percentile isn't "slower".
std::string effect_on_secondary_metric(const Verdict& v) {
  static const std::regex memory("memory|resident|heap|rss|in_use|committed|linear");
  const std::optional<double> ratio = ratio_of(v);
  const Series& series = v.series;
  if (!ratio && !v.head_median) return v.verdict == VerdictKind::faster ? "is better" : "is worse";
  // "100 % lower" would sound like zero, and ten digits of a factor are noise.
  if (!ratio || *ratio < 0.01 || *ratio > 1e4) {
    return fmt::format("goes from {} to {}", with_unit(v.base_median.value_or(0), shown_unit(series)),
                       with_unit(estimated_head(v).value_or(*v.head_median), shown_unit(series)));
  }
  if (series.kind == MetricKind::bytes)
    return std::regex_search(series.metric, memory) ? effect_on_memory(*ratio) : effect_on_size(*ratio);
  if (series.kind != MetricKind::time) return effect_on_number(*ratio);
  if (*ratio >= min_ratio_as_factor) return fmt::format("is {} as long", times_factor_text(*ratio));
  return fmt::format("is {} {}", percent_change_text(*ratio), *ratio > 1 ? "longer" : "shorter");
}

}  // namespace

std::string effect_text(const Verdict& v) {
  const double base = v.base_median.value_or(0);
  if (const LeakKind* const kind = leak_kind_of(v.series); kind != nullptr && v.head_median)
    return effect_of_leak(*kind, base, *v.head_median);
  if (is_call_peak(v.series) && v.head_median)
    return fmt::format("needs {} at its peak instead of {}", with_unit(*v.head_median, "B"), with_unit(base, "B"));
  if (is_secondary_metric(v.series)) return effect_on_secondary_metric(v);
  const std::optional<double> ratio = ratio_of(v);
  const bool is_generic_number = v.series.mode != Mode::insn && !Figure(v.series).is_ratio() && !is_rate(v.series.unit);
  if (!ratio) {
    const bool is_better = v.verdict == VerdictKind::faster,
               has_change = v.change && std::isfinite(*v.change) && *v.change != 0;
    const char* const word = !is_generic_number                               ? (is_better ? "faster" : "slower")
                             : is_better == (v.series.better == Better::more) ? "higher"
                                                                              : "lower";
    return fmt::format("is {}{}", word, has_change ? fmt::format(" ({})", change_text(*v.change, v)) : "");
  }
  if (v.series.mode == Mode::insn) return effect_on_count(*ratio, v.series.metric);
  if (v.series.kind == MetricKind::bytes)
    return v.series.metric == "memory" ? effect_on_memory(*ratio) : effect_on_size(*ratio);
  if (is_generic_number) return effect_on_number(*ratio);
  // A rate that falls by 60 % means that each operation takes 2.5 times as long.
  if (is_rate(v.series.unit) && v.series.better == Better::more && *ratio < 1) return effect_on_time(1 / *ratio);
  // More is better for throughput, and for a few durations, such as the time between failures.
  return v.series.better == Better::more ? effect_on_rate(*ratio) : effect_on_time(*ratio);
}

double size_of_effect(const Verdict& v) {
  const std::optional<double> ratio = ratio_of(v);
  return ratio ? std::max(*ratio, 1 / *ratio) : std::numeric_limits<double>::infinity();
}

std::string pairs_text(const Verdict& v) {
  return v.fresh_pairs.value_or(0) == 0 ? std::to_string(v.pairs) : fmt::format("{} + {}", v.pairs, *v.fresh_pairs);
}

}  // namespace harness
