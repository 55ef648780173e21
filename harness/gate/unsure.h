// What is unsure: which tolerance would settle it, whether it withholds the verdict of its session, and what to do.
#pragma once

#include <span>
#include <vector>

#include "harness/model/model.h"

namespace gate {

// The tolerance from which on 40 pairs of that spread usually decide; both on the scale of the differences.
double workable_tolerance(double spread);

inline constexpr double widest_tolerance = 0.5;  // that still says something of a change, as a share

// Whether an unsure benchmark could be settled by more pairs, and not only by less noise.
bool more_time_helps(const harness::Verdict& verdict);

// Whether it can have become slower by more than its tolerance. What cannot has answered the question of a gate.
bool may_be_slower(const harness::Verdict& verdict);

// Twice the tolerance, on the scale of the differences: a policy's `critical` is a share as well.
double critical_from(const harness::Verdict& verdict);

// Whether each of the verdicts is unsure and withholds that of the session: it may be a critical slowdown, too much of
// the plan is unsure, or all of it, or nothing may be (`strict`). Where the whole interval is below the tolerance it
// can only be faster, and withholds nothing unless `strict`.
std::vector<bool> withholding(std::span<const harness::Verdict> verdicts, bool strict);

// Returns a finding (W160) for each benchmark that withholds, and one if both versions skip everything. Many that need
// the same remedy share a finding.
std::vector<harness::Finding> advice_for_unsure(std::span<const harness::Verdict> verdicts,
                                                const std::vector<bool>& withholds, bool is_gate);

}  // namespace gate
