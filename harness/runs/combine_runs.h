// Combines runs for a comparison: several runs into one side, or two benchmarks of one run into two sides.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "harness/runs/stored_run.h"

namespace harness {

// Appends the launches of another run as additional rounds.
void add_launches(std::vector<Launch>& to, std::vector<Launch> more);

// Returns one run with the launches of all `runs`, which must not be empty.
StoredRun merge_runs(std::vector<StoredRun> runs);

// Returns both sides for `names`, which has the form "old,new": a benchmark or family of `base`, and one of `head`.
// `base` and `head` may be the same run. "BM_old,BM_new" compares BM_old/8 with BM_new/8. If the names aren't found,
// throws an Error(usage) that lists the available benchmarks.
std::pair<StoredRun, StoredRun> two_benchmarks(const StoredRun& base, const StoredRun& head, const std::string& names);

// If each side has a single benchmark, gives both the same name, and adds a finding with the original names to `head`.
// Names that differ only in settings, such as sum/threads=1 and sum/threads=4, aren't matched, because the work
// differs.
void match_single_benchmarks(const StoredRun& base, StoredRun& head);

}  // namespace harness
