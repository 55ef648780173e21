#include "harness/gate/allocation_change.h"

#include <algorithm>
#include <vector>

namespace gate {
namespace {

// Noise rarely produces differences that are all about the same size, or a gap between the versions that's wider than
// the range of either.
bool is_clearly_above(std::span<const double> low, std::span<const double> high, double least, double most) {
  constexpr double widest_ratio = 1.5;
  const auto [low_least, low_most] = std::ranges::minmax(low);
  const auto [high_least, high_most] = std::ranges::minmax(high);
  return most <= widest_ratio * least ||
         high_least - low_most >= std::max(low_most - low_least, high_most - high_least);
}

}  // namespace

AllocationShift allocation_shift(std::span<const double> base, std::span<const double> head, double least_change) {
  std::vector<double> differences(base.size());
  for (std::size_t i = 0; i < base.size(); ++i) differences[i] = head[i] - base[i];
  const auto [least, most] = std::ranges::minmax(differences);
  if (least > -least_change && most < least_change) return AllocationShift::none;
  if (least < least_change && most > -least_change) return AllocationShift::unsteady;
  if (differences.size() < allocation_pairs) return AllocationShift::open;
  if (least > 0) return is_clearly_above(base, head, least, most) ? AllocationShift::more : AllocationShift::unsteady;
  return is_clearly_above(head, base, -most, -least) ? AllocationShift::fewer : AllocationShift::unsteady;
}

bool stays_within(std::span<const double> base, std::span<const double> head, double tolerance) {
  std::size_t beyond = 0;
  for (std::size_t i = 0; i < base.size(); ++i) beyond += head[i] - base[i] >= tolerance ? 1 : 0;
  return base.size() >= allocation_pairs && beyond <= 1;
}

}  // namespace gate
