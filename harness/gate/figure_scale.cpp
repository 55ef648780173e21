#include "harness/gate/figure_scale.h"

#include <algorithm>
#include <cmath>
#include <limits>

#include "harness/stats/summary.h"

namespace gate {
namespace {

using harness::Figure;

// The rule needs finite numbers, so values end at this multiple of the unit, and ratios also at that fraction of it.
constexpr double widest_factor = 1e30;

double own_value(double value, const FigureScale& scale) {
  const double in_units = scale.uses_ratios ? value / scale.unit : value;
  if (std::abs(in_units) >= widest_factor / 4) return value * HUGE_VAL;
  return !scale.uses_ratios ? value * scale.unit : in_units <= 4 / widest_factor ? 0 : value;
}

// Converts one of the rule's differences to a change, as a verdict has it.
double own_change(double difference, double base, const FigureScale& scale, const Figure& figure) {
  if (difference == 0 || (scale.uses_ratios && figure.is_ratio())) return difference;
  const double step = figure.turned(difference);
  const double head = scale.uses_ratios ? base * std::exp(step) : base + step * scale.unit;
  const double change = figure.change(base, head);
  return std::isnan(change) || (figure.is_ratio() && base < 0) ? difference * HUGE_VAL : change;
}

}  // namespace

harness::Sample FigureScale::sample_for_rule(harness::Series series, double value) const {
  series.primary = true;
  if (!uses_ratios) {
    series.kind = harness::MetricKind::share;  // The tolerance of a share is absolute.
  } else if (!Figure(series).is_ratio()) {
    series.kind = harness::MetricKind::bytes;
    series.clock = no_clock;
  }
  return {std::move(series),
          1,
          {uses_ratios ? std::clamp(value, unit / widest_factor, unit * widest_factor)
                       : std::clamp(value / unit, -widest_factor, widest_factor)}};
}

FigureScale choose_scale(Contrast values, const Figure& figure, double tolerance) {
  for (std::vector<double>* side : {&values.base, &values.head}) {
    std::erase_if(*side, [](double value) { return std::isinf(value); });
    if (side->empty()) side->push_back(0);
  }
  const auto [lowest_base, highest_base] = std::ranges::minmax(values.base);
  const auto [lowest_head, highest_head] = std::ranges::minmax(values.head);
  const double lowest = std::min(lowest_base, lowest_head), highest = std::max(highest_base, highest_head);
  const bool is_share = figure.scale == Figure::Scale::points;
  const double level = is_share ? 1 : std::abs(stats::median(values.base));
  const double allowed = figure.allowed_at(tolerance, level);
  const bool has_wider_tolerance = allowed > tolerance * level;
  double unit = is_share ? 1 : std::max(level, figure.minimum);
  if (unit == 0) unit = highest == lowest ? 1 : highest - lowest;
  // A noisy count gets ratios, too, because an outlier of the base would outweigh several plain differences.
  const bool prefers_ratios = figure.is_ratio() || (!is_share && !values.series.exact);
  return {.uses_ratios = prefers_ratios && lowest > 0 && !has_wider_tolerance,
          .unit = unit,
          .tolerance = allowed / unit,
          .is_relative = unit == level,
          .shown_tolerance = has_wider_tolerance && level > 0 ? allowed / level : tolerance};
}

Evidence in_own_units(Evidence evidence, const FigureScale& scale, const harness::Series& series) {
  Contrast& values = evidence.contrast;
  for (Contrast* pairs : {&values, &evidence.fresh}) {
    pairs->series = series;
    pairs->compared.clear();
    for (std::vector<double>* side : {&pairs->base, &pairs->head}) {
      for (double& value : *side) value = own_value(value, scale);
    }
  }
  evidence.tolerance = scale.shown_tolerance;
  if (values.base.empty()) return evidence;
  const Figure figure(series);
  const bool has_infinity = std::isinf(stats::median(values.base)) != std::isinf(stats::median(values.head));
  const auto convert = [&](auto& interval, double base) {
    for (double* value : {&interval.lo, &interval.estimate, &interval.hi})
      *value = has_infinity ? std::copysign(HUGE_VAL, *value) : own_change(*value, base, scale, figure);
  };
  Judged& judged = evidence.judged;
  Judgement& j = judged.judgement;
  if (std::optional<ConfirmationResult>& recheck = evidence.recheck) {
    // Near zero, every change becomes an infinite ratio, so one that's too small has to be refuted here.
    if (!confirmed(recheck->confirmation, 0, judged.tolerance)) recheck->adjusted_p = 1;
    convert(recheck->confirmation, evidence.fresh.base.empty() ? 0 : stats::median(evidence.fresh.base));
  }
  const double base = stats::median(values.base);
  convert(j, base);
  if (scale.uses_ratios && figure.is_ratio()) return evidence;
  if (!scale.is_relative && j.call == Call::unsure && values.base.size() >= looks.front().pairs)
    j.note = {harness::Reason::noise, "it varies by more than its tolerance"};
  if (figure.is_ratio()) {
    judged.tolerance = std::log1p(evidence.tolerance);
    j.detectable = std::numeric_limits<double>::infinity();
  } else {
    judged.unit = scale.uses_ratios && std::isfinite(base) ? base : scale.unit;
    judged.tolerance = scale.tolerance * judged.unit;
    j.spread *= judged.unit;
    j.detectable *= judged.unit;
  }
  return evidence;
}

}  // namespace gate
