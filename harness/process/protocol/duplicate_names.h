// Merges benchmarks that have the same name in a suite. No filter can select just one of them, so a launch measures
// them all.
#pragma once

#include <cstddef>
#include <vector>

#include "harness/process/protocol/gbench_json.h"

namespace harness {

// Merges the entries of `copies` benchmarks that share a name, given in the suite's order, by taking the geometric mean
// of each batch. The geometric mean reveals a slowdown in any copy, even one that takes little time. If the entries
// can't be divided evenly among the copies, they can't be matched, and are returned unchanged.
std::vector<Entry> merge_duplicates(const std::vector<Entry>& entries, std::size_t copies);

}  // namespace harness
