// Reports whether the intervals are as narrow as the request asked.
#pragma once

#include <optional>
#include <span>

#include "harness/gate/verdict.h"

namespace harness {

// Gives each confirmed change the interval of the pairs that were taken for the precision, if the confirmation's is
// wider. Returns a warning if an interval is still too wide. Both spans have the same order.
std::optional<Finding> apply_precision(double precision, std::span<const gate::Evidence> evidence,
                                       std::span<Verdict> verdicts);

}  // namespace harness
