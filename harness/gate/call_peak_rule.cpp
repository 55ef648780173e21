#include "harness/gate/call_peak_rule.h"

#include <algorithm>

#include "harness/gate/allocation_change.h"
#include "harness/stats/summary.h"

namespace gate {

Call judge_call_peaks(std::span<const double> base, std::span<const double> head, double tolerance,
                      double least_bytes) {
  static_assert(peak_run_lengths.size() == allocation_pairs);
  const double least = std::max({1.0, least_bytes, tolerance * stats::median(base)});
  const AllocationShift shift = allocation_shift(base, head, least);
  if (shift == AllocationShift::none) return Call::same;
  if (base.size() < allocation_pairs) return Call::open;
  if (shift == AllocationShift::more) return Call::suspect;
  if (shift == AllocationShift::fewer) return Call::faster;
  // Threads make a peak vary, but that mustn't excuse one that's always far higher.
  if (std::ranges::min(head) >= 2 * std::ranges::max(base) + least) return Call::suspect;
  return stays_within(base, head, least) || std::ranges::max(head) < std::ranges::max(base) + least ? Call::same
                                                                                                    : Call::unsure;
}

}  // namespace gate
