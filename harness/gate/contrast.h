// One benchmark on both sides, as values: what a coarse clock leaves open of them, and how they are judged.
#pragma once

#include <vector>

#include "harness/gate/judge.h"
#include "harness/model/model.h"
#include "harness/stats/contrast.h"

namespace gate {

using stats::Contrast;

// What a contrast may change by, as a share. Exact metrics have one of their own unless this one was `named` for them,
// by a pattern or on the command line.
struct Tolerance {
  Tolerance(double of, bool is_named = false) : share(of), named(is_named) {}
  double share;
  bool named;
};

struct Judged {
  Judgement judgement;
  std::vector<double> differences;
  double tolerance = 0;  // on the scale of the differences
  stats::Scale scale = stats::Scale::ratio;
  double unit = 1;      // The spread was a fraction of this amount when the confirmation was planned.
  double rounding = 0;  // as in Contrast
};

// What a coarse clock leaves open of the interval: a quarter of its step, half the distance of neighbouring Walsh
// averages; the step is the larger one of the two sides, for a side that never moves shows none. 0 where values do not
// repeat, and for counts, whose step is real. (Without it a 95 % interval of 40 pairs
// covers the truth in 80 to 92 % of cases once the step is as large as the launches' scatter.) If a script printed the
// values, it's at least what their rounding leaves open.
double slack(const Contrast& contrast);

// Judges a contrast: exactly where its series is exact and the repeats agree, else by its intervals.
Judged judge(const Contrast& contrast, Tolerance tolerance, bool final);

// Whether a script prints so few digits that no number of pairs could show the benchmark to be the same, or to differ.
bool is_hidden_by_rounding(const Judged& judged);

}  // namespace gate
