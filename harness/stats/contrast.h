// From paired launches to differences. The direction is turned here, once: a positive difference is always worse.
#pragma once

#include <array>
#include <span>
#include <vector>

#include "harness/model/model.h"

namespace stats {

// One benchmark on both sides: a value of each per pair.
struct Contrast {
  harness::Series series;
  std::vector<double> base, head;
  std::vector<std::array<double, 2>> compared = {};  // what the differences are of, where it is not base and head
  bool repeats = false;                              // a launch before these pairs had the value of base, too
  double rounding = 0;  // the error that a script's printed digits leave in each difference, on its scale
};

enum class Scale {
  ratio,       // times and bytes: log(head / base)
  difference,  // counts and shares: head - base
};

Scale scale_of(harness::Word<harness::MetricKind> kind);

// Returns the difference of one pair, turned so that positive is worse. On the ratio scale it is infinite from 0 or to
// 0, and NaN where a sign changes.
double difference(double base, double head, Scale scale, bool more_is_better);

// Returns that of each pair.
std::vector<double> differences(const Contrast& contrast);

// Returns the tolerance on the scale of the differences: log(1 + tolerance) for ratios; for counts that share of
// |base|; for shares of 1, percentage points.
double tolerance_on_scale(double tolerance, harness::Word<harness::MetricKind> kind, double base_median);
// Whether a difference can be told as a share: that of a count whose base is 0 cannot.
bool has_shares(harness::Word<harness::MetricKind> kind, double base_median);
// The tolerance that tolerance_on_scale() makes `on_scale` of; 0 where no share of a base of 0 does.
double tolerance_of_scale(double on_scale, harness::Word<harness::MetricKind> kind, double base_median);

}  // namespace stats
