// Groups the rows that are shown as one: the members of a family, and benchmarks that lack a result for the same
// reason.
#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <vector>

#include "harness/model/model.h"

namespace harness {

// Returns a message about a benchmark without the parts that differ from one benchmark to the next: the words of its
// name, and numbers other than exit codes.
std::string message_pattern(const std::string& message, const std::string& benchmark);

struct VerdictGroup {
  const Verdict* first = nullptr;
  std::size_t others = 0;
  const Verdict* least_changed = nullptr;  // only of a family, whose `first` has the largest change
};

// Preserves the order. If more than three benchmarks failed, or weren't measured, for the same reason, they form one
// group. Missing and incomparable benchmarks are never grouped, because the user has to act on each. With
// `folds_families`, so do the members of a family that have the same verdict.
std::vector<VerdictGroup> grouped_rows(std::span<const Verdict> verdicts, bool folds_families = true);

// Returns "BM_Scan/* ranges from +15.2 % to +30.1 %", or "" unless the group is a family.
std::string family_range_text(const VerdictGroup& group);

// Returns " and 41 more", or "" for a single benchmark.
std::string others_text(const VerdictGroup& group);

}  // namespace harness
