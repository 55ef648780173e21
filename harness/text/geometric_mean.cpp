#include "harness/text/geometric_mean.h"

#include <fmt/format.h>

#include <cmath>

#include "harness/text/rate.h"
#include "harness/text/text.h"

namespace harness {
namespace {

bool is_speed(const Series& series) {
  if (!series.primary || series.impl != own_impl || series.mode != Mode::time) return false;
  return series.better == Better::less ? series.kind == MetricKind::time : is_rate(series.unit);
}

// Returns the logarithm of the ratio of times, which isn't finite if there's none.
double log_of_time_ratio(const std::optional<double>& change, const Verdict& v) {
  if (!change) return NAN;
  if (v.series.kind == MetricKind::time) return *change;
  return -std::log(ratio_of_rate(*change, v.series, v.base_median.value_or(0)).value_or(0));
}

}  // namespace

// Benchmarks share processes and code layouts, so their errors needn't cancel out. The mean of their intervals' ends
// holds even if all of them err the same way.
std::optional<GeometricMean> geometric_mean_of(std::span<const Verdict> verdicts) {
  double changes = 0, lows = 0, highs = 0;
  std::size_t measured = 0, unchanged = 0;
  for (const Verdict& v : verdicts) {
    if (!is_speed(v.series)) continue;
    const double change = log_of_time_ratio(v.change, v), low = log_of_time_ratio(v.lo, v),
                 high = log_of_time_ratio(v.hi, v);
    if (runs_unchanged_code(v)) {
      ++unchanged;
    } else if (std::isfinite(change + low + high)) {
      ++measured;
      changes += change;
      lows += low;
      highs += high;
    }
  }
  if (measured < 2) return std::nullopt;
  const auto mean = [&](double sum) { return std::exp(sum / double(measured + unchanged)); };
  return GeometricMean{mean(changes), mean(lows), mean(highs), measured + unchanged};
}

std::string geometric_mean_text(std::span<const Verdict> verdicts) {
  const std::optional<GeometricMean> mean = geometric_mean_of(verdicts);
  if (!mean) return "";
  const auto shown = [](double ratio) { return change_text(std::log(ratio), Series()); };
  return fmt::format("Geometric mean of {} times: {} [{}, {}]", mean->count, shown(mean->ratio), shown(mean->low),
                     shown(mean->high));
}

}  // namespace harness
