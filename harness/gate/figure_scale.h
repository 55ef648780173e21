// The rule's thresholds are relative, but a metric may be a count, a share, or a figure near zero. This converts such
// values for the rule, and converts its result back.
#pragma once

#include "harness/gate/verdict.h"
#include "harness/model/figure.h"

namespace gate {

// A count that is judged by ratios has this clock, so that its steps aren't taken for those of a coarse one.
inline constexpr const char* no_clock = "none";

struct FigureScale {
  // Positive values are judged by their ratios. Shares, and values near zero, are divided by `unit` and subtracted.
  bool uses_ratios = true;
  double unit = 1;
  double tolerance = 0;        // The rule gets this fraction, which includes the least change.
  bool is_relative = true;     // It's false if the base is so near zero that a percentage would mean nothing.
  double shown_tolerance = 0;  // The verdict gets this fraction of the base.

  // Returns the sample that the rule judges instead of this value.
  harness::Sample sample_for_rule(harness::Series series, double value) const;
};

// `tolerance` is a fraction.
FigureScale choose_scale(Contrast values, const harness::Figure& figure, double tolerance);

// Takes evidence about the samples of sample_for_rule(), and returns it in the terms of `series`.
Evidence in_own_units(Evidence evidence, const FigureScale& scale, const harness::Series& series);

}  // namespace gate
