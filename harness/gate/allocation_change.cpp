#include "harness/gate/allocation_change.h"

#include <algorithm>
#include <vector>

namespace gate {
namespace {

// Noise rarely produces differences that are all about the same size, or a gap between the versions that's wider than
// the range of either.
bool is_clearly_above(std::span<const double> low, std::span<const double> high, double min_difference,
                      double max_difference) {
  constexpr double max_ratio = 1.5;
  const auto [low_min, low_max] = std::ranges::minmax(low);
  const auto [high_min, high_max] = std::ranges::minmax(high);
  return max_difference <= max_ratio * min_difference ||
         high_min - low_max >= std::max(low_max - low_min, high_max - high_min);
}

}  // namespace

AllocationShift allocation_shift(std::span<const double> base, std::span<const double> head, double least_change) {
  std::vector<double> differences(base.size());
  for (std::size_t i = 0; i < base.size(); ++i) differences[i] = head[i] - base[i];
  const auto [min_difference, max_difference] = std::ranges::minmax(differences);
  if (min_difference > -least_change && max_difference < least_change) return AllocationShift::none;
  if (min_difference < least_change && max_difference > -least_change) return AllocationShift::unsteady;
  if (differences.size() < allocation_pairs) return AllocationShift::open;
  if (min_difference > 0)
    return is_clearly_above(base, head, min_difference, max_difference) ? AllocationShift::more
                                                                        : AllocationShift::unsteady;
  return is_clearly_above(head, base, -max_difference, -min_difference) ? AllocationShift::fewer
                                                                        : AllocationShift::unsteady;
}

bool stays_within(std::span<const double> base, std::span<const double> head, double tolerance) {
  std::size_t outliers = 0;
  for (std::size_t i = 0; i < base.size(); ++i) outliers += head[i] - base[i] >= tolerance ? 1 : 0;
  return base.size() >= allocation_pairs && outliers <= 1;
}

}  // namespace gate
