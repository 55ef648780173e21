#include "harness/gate/figure_scale.h"

#include <algorithm>
#include <cmath>
#include <limits>

#include "harness/stats/summary.h"

namespace gate {
namespace {

// Verdicts have log ratios for times and bytes, and plain differences for everything else.
double on_own_scale(double difference, double base, const FigureScale& scale, const harness::Series& series) {
  const double sign = series.better == harness::Better::more ? -1 : 1;
  if (difference == 0) return 0;
  if (scale.uses_ratios) return sign * base * std::expm1(sign * difference);
  if (!has_ratios(series.kind)) return difference * scale.unit;
  const double head = base + sign * difference * scale.unit;
  return base > 0 && head > 0 ? sign * std::log(head / base) : difference * std::numeric_limits<double>::infinity();
}

}  // namespace

harness::Sample FigureScale::sample_for_rule(harness::Series series, double value) const {
  constexpr double smallest_fraction = 1e-6;  // A later value of zero would have no ratio.
  series.primary = true;
  if (!uses_ratios) {
    series.kind = harness::MetricKind::share;  // The tolerance of a share is absolute.
  } else if (!has_ratios(series.kind)) {
    series.kind = harness::MetricKind::bytes;
    series.clock = no_clock;
  }
  return {std::move(series), 1, {uses_ratios ? std::max(value, smallest_fraction * unit) : value / unit}};
}

FigureScale choose_scale(const Contrast& values, double tolerance, double least_change) {
  const auto [lowest_base, highest_base] = std::ranges::minmax(values.base);
  const auto [lowest_head, highest_head] = std::ranges::minmax(values.head);
  const double lowest = std::min(lowest_base, lowest_head), highest = std::max(highest_base, highest_head);
  const bool is_share = values.series.kind == harness::MetricKind::share;
  const double level = is_share ? 1 : std::abs(stats::median(values.base));
  const double allowed = std::max(tolerance * level, least_change);
  const bool has_wider_tolerance = least_change > tolerance * level;
  double unit = is_share ? 1 : std::max(level, least_change);
  if (unit == 0) unit = highest == lowest ? 1 : highest - lowest;
  // A noisy count gets ratios, too, because an outlier of the base would outweigh several plain differences.
  const bool prefers_ratios = has_ratios(values.series.kind) || (!is_share && !values.series.exact);
  return {.uses_ratios = prefers_ratios && lowest > 0 && !has_wider_tolerance,
          .unit = unit,
          .tolerance = allowed / unit,
          .is_relative = unit == level,
          .shown_tolerance = has_wider_tolerance && level > 0 ? allowed / level : tolerance};
}

Evidence in_own_units(Evidence evidence, const FigureScale& scale, const harness::Series& series) {
  Contrast& values = evidence.contrast;
  values.series = series;
  values.compared.clear();
  evidence.tolerance = scale.shown_tolerance;
  if ((scale.uses_ratios && has_ratios(series.kind)) || values.base.empty()) return evidence;
  const double factor = scale.uses_ratios ? 1 : scale.unit;
  for (std::vector<double>* side : {&values.base, &values.head}) {
    for (double& value : *side) value *= factor;
  }
  const auto convert = [&](auto& interval, double base) {
    for (double* value : {&interval.lo, &interval.estimate, &interval.hi})
      *value = on_own_scale(*value, base, scale, series);
  };
  Judged& judged = evidence.judged;
  Judgement& j = judged.judgement;
  if (std::optional<ConfirmationResult>& recheck = evidence.recheck) {
    // Near zero, every change becomes an infinite ratio, so one that's too small has to be refuted here.
    if (!confirmed(recheck->confirmation, 0, judged.tolerance)) recheck->adjusted_p = 1;
    recheck->base_median *= factor;
    recheck->head_median *= factor;
    convert(recheck->confirmation, recheck->base_median);
  }
  const double base = stats::median(values.base);
  convert(j, base);
  if (!scale.is_relative && j.call == Call::unsure && values.base.size() >= looks.front().pairs)
    j.note = "it varies by more than its tolerance";
  if (has_ratios(series.kind)) {
    judged.tolerance = std::log1p(evidence.tolerance);
    j.detectable = std::numeric_limits<double>::infinity();
  } else {
    judged.unit = scale.uses_ratios ? base : scale.unit;
    judged.tolerance = scale.tolerance * judged.unit;
    j.spread *= judged.unit;
    j.detectable *= judged.unit;
  }
  return evidence;
}

}  // namespace gate
