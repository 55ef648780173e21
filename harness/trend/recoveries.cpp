#include "harness/trend/recoveries.h"

#include <algorithm>
#include <cmath>
#include <optional>

namespace trend {
namespace {

constexpr double max_revert_mismatch = 0.2;  // as a fraction of the speed-up

}  // namespace

std::vector<Recovery> recoveries_of(std::span<const harness::ChangePoint> changes) {
  std::vector<Recovery> all(changes.size());
  for (std::size_t i = 0; i < changes.size(); ++i) {
    const harness::ChangePoint& change = changes[i];
    if (change.kind != harness::ChangeKind::step && change.kind != harness::ChangeKind::drift) continue;
    all[i].remaining = std::max(0.0, change.change);
    double gain = -change.change;
    if (!(gain > 0)) continue;
    const auto recover = [&](Recovery& slowdown) {
      const double part = std::min(gain, slowdown.remaining);
      if (part > 0) slowdown = {slowdown.remaining - part, &change};
      gain -= part;
    };
    std::optional<std::size_t> reverted;
    double mismatch = max_revert_mismatch * gain;
    for (std::size_t earlier = i; earlier-- > 0;) {
      if (const double own = std::abs(all[earlier].remaining - gain); own < mismatch) {
        mismatch = own;
        reverted = earlier;
      }
    }
    if (reverted) {
      recover(all[*reverted]);
      continue;
    }
    for (std::size_t earlier = i; earlier-- > 0;) recover(all[earlier]);
  }
  return all;
}

}  // namespace trend
