#include "harness/optimise/false_discovery.h"

#include <algorithm>
#include <cmath>

namespace referee {

double significance_level_for(std::size_t tried, std::size_t kept) {
  // The offset gives the ideas of one night nearly equal shares of the error budget, and still leaves enough for a
  // month of ideas. The shares add up to less than 1, because the sum of (t + 20)^-1.5 over all t >= 1 is less than the
  // integral from 20.5, which is 2 / sqrt(20.5).
  constexpr double offset = 20;
  const double share = std::pow(double(tried + 1) + offset, -1.5) * std::sqrt(offset + 0.5) / 2;
  constexpr double max_error = 0.01;  // the same limit as for any confirmed change
  return std::min(max_error, max_false_discovery_rate * share * double(kept + 1));
}

}  // namespace referee
