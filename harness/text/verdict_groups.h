// Groups benchmarks that have no result for the same reason, so that the reason is shown once.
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
};

// Preserves the order. If more than three benchmarks failed, or weren't measured, for the same reason, they form one
// group. Every other benchmark is a group of its own. Missing and incomparable benchmarks are never grouped, because
// the user has to act on each.
std::vector<VerdictGroup> grouped_by_cause(std::span<const Verdict> verdicts);

// Returns " and 41 more", or "" for a single benchmark.
std::string others_text(const VerdictGroup& group);

}  // namespace harness
