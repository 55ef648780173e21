// Files that belong together: several runs as one side, and two benchmarks of one run as two sides.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "harness/runs/stored.h"

namespace harness {

// Adds launches of another run as further rounds.
void add_launches(std::vector<Launch>& to, std::vector<Launch> more);

// One run with the launches of all; there is at least one.
StoredRun joined(std::vector<StoredRun> runs);

// Both sides of "old,new": a benchmark of `base` and one of `head`, which may be the same run, or families of them:
// "BM_old,BM_new" sets BM_old/8 against BM_new/8. Throws Error(usage) that lists the benchmarks if there are no such
// two.
std::pair<StoredRun, StoredRun> two_benchmarks(const StoredRun& base, const StoredRun& head, const std::string& names);

// If each side has a single benchmark, they get one name, and a finding of `head` says both. Names that differ
// only in settings, as sum/threads=1 and sum/threads=4 do, stay apart: they are different work.
void pair_only_ones(const StoredRun& base, StoredRun& head);

}  // namespace harness
