#include "harness/compare/time_limit.h"

#include <algorithm>
#include <cmath>
#include <limits>

namespace harness {

double TimeLimit::left_s() const {
  return set_s_ ? std::max(0.0, *set_s_ - seconds_since(launcher_, start_)) : default_s;
}

double TimeLimit::for_impact_trials_s(std::optional<double> set_s) {
  constexpr double min_s = 15;
  return set_s ? std::max(*set_s / 2, min_s) : std::numeric_limits<double>::infinity();
}

std::optional<double> TimeLimit::after_entering_s(std::optional<double> set_s, double spent_s) {
  if (!set_s) return std::nullopt;
  // Round down to whole seconds, so that the displayed limit stays a round number if no probes ran.
  return std::max(*set_s - std::floor(spent_s), *set_s / 2);
}

double TimeLimit::for_calibration_s() const {
  return set_s_ ? trying_share * left_s() : std::numeric_limits<double>::infinity();
}

TimeForPairs TimeLimit::for_pairs(double first_look_s, double confirmations_s, double plain_pairs_s) const {
  if (set_s_) {
    // If not everything fits, the first look comes first, because it can at least find a slowdown.
    const bool fits = first_look_s + plain_pairs_s < left_s();
    const double all_s = left_s() - (fits ? plain_pairs_s : 0);
    return {all_s, all_s, all_s};
  }
  // Allow as much time for later looks as for the first one.
  constexpr double max_default_s = 900, first_look_share = 0.5 * looks_share;
  const double usual_s = std::clamp(first_look_s / first_look_share, default_s, max_default_s);
  // Every benchmark may have to be confirmed.
  const double with_confirmations_s =
      std::clamp(usual_s * (1 - recheck_share) + confirmations_s, usual_s, max_default_s);
  // Only the first look gets more time than that, and it may be twice as slow as calibration predicted. CI jobs end
  // after 45 minutes.
  constexpr double busy_slowdown = 2, max_first_look_limit_s = 1800;
  const double limit_for_first_look_s = first_look_s / looks_share;
  const double planned_s = std::clamp(limit_for_first_look_s, with_confirmations_s, max_first_look_limit_s);
  return {usual_s, planned_s, std::clamp(busy_slowdown * limit_for_first_look_s, planned_s, max_first_look_limit_s)};
}

}  // namespace harness
