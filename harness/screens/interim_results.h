// Computes the interim results of a running comparison: base, head and change of each benchmark. They prove nothing
// until the comparison has finished.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "harness/gate/contrast.h"
#include "harness/model/model.h"

namespace screens {

struct InterimResult {
  harness::Verdict seen;  // the verdict of the first decisive interim analysis; "unsure" until then
  bool is_open = true;    // more pairs will be measured
};

// Returns whether the launch belongs to a session's self-check.
bool is_self_check(const harness::Launch& launch);

// Evaluates the launches of base and head, except for self-checks. The largest change comes first.
std::vector<InterimResult> interim_results(std::span<const harness::Launch> launches, double tolerance);

// Formats a heading and one line per result.
std::string interim_table(const std::vector<InterimResult>& rows);

}  // namespace screens
