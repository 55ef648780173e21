// Tells a benchmark that's unsure because of noise from one that's unsure because we couldn't judge it. Only the first
// has a bound, and only the second always blocks a merge.
#pragma once

#include "harness/model/model.h"

namespace harness {

inline bool is_too_noisy(const Verdict& v) {
  constexpr std::int64_t first_look = 8;
  const bool looked_faster = v.confirmed == false && v.change.value_or(0) < 0;
  const bool awaits_confirmation = v.lacks_pairs && !looked_faster;
  return v.verdict == VerdictKind::unsure && v.pairs >= first_look && v.hi && !awaits_confirmation;
}

}  // namespace harness
