// Earlier names for the declarations of the header below.
#pragma once

#include "harness/trend/current_changes.h"

namespace trend {

using Today = RemainingSlowdown;
using Standing = CurrentChange;
inline std::optional<RemainingSlowdown> today(const harness::Regression& regression,
                                              std::span<const harness::ChangePoint> changes) {
  return remaining_slowdown(regression, changes);
}

}  // namespace trend
