// The rule's thresholds are relative, but a metric may be a count, a share, or a figure near zero. This converts such
// values for the rule, and converts its result back.
#pragma once

#include "harness/gate/verdict.h"

namespace gate {

struct FigureScale {
  // Positive times and bytes are judged by their ratios. Other values are divided by `unit`, and then subtracted.
  bool uses_ratios = true;
  double unit = 1;
  double tolerance = 0;     // This is what the rule gets. It includes the least change.
  bool is_relative = true;  // It's false near zero, where a percentage would mean nothing.
  double shown_tolerance = 0;

  // Returns the sample that the rule judges instead of this value.
  harness::Sample sample_for_rule(harness::Series series, double value) const;
};

// `values` needs at least one pair. `tolerance` is a fraction, and `least_change` has the unit of the values.
FigureScale choose_scale(const Contrast& values, double tolerance, double least_change);

// Takes evidence about the samples of sample_for_rule(), and returns it in the terms of `series`.
Evidence in_own_units(Evidence evidence, const FigureScale& scale, const harness::Series& series);

}  // namespace gate
