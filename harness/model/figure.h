// Describes a figure, such as a time, a counter or a peak, and converts its changes. The gate, the history, the
// screens, `accept` and `bisect` all use this, so they agree on what a change means.
#pragma once

#include <algorithm>
#include <cmath>
#include <optional>
#include <string>

#include "harness/model/model.h"

namespace harness {

// A change is what a Verdict has: a log ratio or a difference, turned so that positive is worse.
struct Figure {
  enum class Scale {
    ratio,       // times and bytes
    difference,  // counts, whose tolerance is a fraction of the old value
    points,      // shares, whose tolerance is a difference, too
  };

  std::string unit;
  Better better;
  Scale scale;
  double minimum = 0;  // A smaller change doesn't count. gate::figure_of() fills it in from the project's rules.

  explicit Figure(MetricKind kind, Better direction = Better::less)
      : better(direction),
        scale(has_ratios(kind)            ? Scale::ratio
              : kind == MetricKind::share ? Scale::points
                                          : Scale::difference) {}
  explicit Figure(const Series& series) : Figure(series.kind, series.better) { unit = series.unit; }

  bool is_ratio() const { return scale == Scale::ratio; }
  // Converts between "positive is worse" and "positive is higher", in both directions.
  double turned(double change) const { return better == Better::more ? -change : change; }

  // A ratio's change is infinite from or to 0, and NaN if the sign changes.
  double change(double before, double after) const {
    return before == after ? 0 : turned(is_ratio() ? std::log(after / before) : after - before);
  }
  double value_after(double before, double change) const {
    return is_ratio() ? before * std::exp(turned(change)) : before + turned(change);
  }
  // Returns the new value divided by the old one, if both are positive and finite.
  std::optional<double> ratio(double change, double before) const {
    const double factor = is_ratio() ? value_after(1, change) : before > 0 ? value_after(before, change) / before : 0;
    return std::isfinite(factor) && factor > 0 ? std::optional(factor) : std::nullopt;
  }

  // These two convert between a change and a fraction, such as a tolerance. Any change of a count from 0 is infinite.
  double fraction(double change, double before) const {
    if (is_ratio()) return std::expm1(change);
    return scale == Scale::points || change == 0 ? change : change / std::abs(before);
  }
  double change_of_fraction(double fraction, double before) const {
    return is_ratio() ? std::log1p(fraction) : tolerance_at(fraction, before);
  }
  // Returns how far a value may move from `level`, in the figure's unit.
  double allowed_at(double tolerance, double level) const { return std::max(tolerance_at(tolerance, level), minimum); }

 private:
  double tolerance_at(double fraction, double level) const {
    return scale == Scale::points ? fraction : fraction * std::abs(level);
  }
};

}  // namespace harness
