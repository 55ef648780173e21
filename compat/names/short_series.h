// Earlier names for the declarations of the header below.
#pragma once

#include "harness/trend/short_series.h"

namespace trend {

inline std::vector<Step> few_steps(std::span<const double> values, double noise) {
  return find_steps_in_short_series(values, noise);
}

}  // namespace trend
