// Earlier names for the declarations of the header below.
#pragma once

#include "harness/runs/combine_runs.h"

namespace harness {

inline StoredRun joined(std::vector<StoredRun> runs) { return merge_runs(std::move(runs)); }
inline void pair_only_ones(const StoredRun& base, StoredRun& head) { match_single_benchmarks(base, head); }

}  // namespace harness
