// Compares a run with the previous one. Two runs made at different times can only suggest a change; proving it takes a
// history of at least six runs.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/runs/compare_runs.h"

namespace harness {

// Returns whether the run measured a program that's older than one of its sources. W112 also warns about a new commit
// with the same program, but that commit may have changed only the data that the program reads.
bool is_of_outdated_build(const Session& run, Store& store);

// Compares with the newest earlier run on the same kind of machine that has a benchmark in common with `run`. Returns
// nothing if there is no such run, or if the program is outdated: the result would be taken for that of the new code.
std::optional<ComparedRuns> compare_with_earlier(const Session& run, Store& store);

// Returns the rows of the project's own implementation that have this verdict, the largest change first.
std::vector<const ComparedSeries*> rows_with(VerdictKind verdict, const ComparedRuns& compared);

// Returns a summary such as "2 benchmarks look slower than in run #3 (0a1b2c3d4e), and 1 looks faster".
std::string changes_since(const ComparedRuns& compared);

}  // namespace harness
