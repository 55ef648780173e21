#include "harness/trend/recoveries.h"

#include <algorithm>
#include <cmath>
#include <optional>

namespace trend {
namespace {

constexpr double max_revert_mismatch = 0.2;  // as a fraction of the speed-up
constexpr double size_noise = 0.05;          // An older slowdown has to fit better than a newer one by this fraction.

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
    bool is_revert = false;
    for (std::size_t earlier = 0; earlier < i; ++earlier) {
      if (changes[earlier].kind != harness::ChangeKind::step || changes[earlier].end_session != change.session)
        continue;
      // The whole slowdown is gone, although its cost is a smaller share of the time if others were added since.
      is_revert = true;
      gain = std::max(0.0, gain - all[earlier].remaining);
      all[earlier] = {0, &change};
    }
    if (is_revert && gain < -max_revert_mismatch * change.change) continue;
    std::optional<std::size_t> reverted;
    double mismatch = max_revert_mismatch * gain;
    for (std::size_t earlier = i; earlier-- > 0;) {
      if (const double own = std::abs(all[earlier].remaining - gain); own < mismatch) {
        mismatch = own - size_noise * gain;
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
