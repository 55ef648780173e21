// Understands units as other tools, scripts and people write them, and converts values to base units.
#pragma once

#include <string>

#include "harness/model/model.h"

namespace harness {

struct ForeignUnit {
  std::string unit;  // s, B, 1, 1/s, or as it was written
  Word<MetricKind> kind = MetricKind::count;
  Word<Better> better = Better::less;
  double factor = 1;  // base = value * factor / divisor, because 1e-9 has no exact double, but 1e9 has
  double divisor = 1;

  double in_base(double value) const { return value * factor / divisor; }
};

// "ns/iter", "us", "ops/sec", "MiB", "%" ...; unknown units are kept, as counts. More is better for rates, and less for
// everything else.
ForeignUnit foreign_unit(const std::string& text);

}  // namespace harness
