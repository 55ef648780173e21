// Earlier names for the declarations of the header below.
#pragma once

#include "harness/screens/interim_results.h"

namespace screens {

using SoFar = InterimResult;
inline std::vector<InterimResult> so_far(std::span<const harness::Launch> launches, double tolerance) {
  return interim_results(launches, tolerance);
}
inline std::string so_far_table(const std::vector<InterimResult>& rows) { return interim_table(rows); }

}  // namespace screens
