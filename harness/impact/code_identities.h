// Stores a hash of each benchmark's code with its build, so that trend, bisect and backfill can later determine which
// benchmarks a commit may have affected.
#pragma once

#include <span>

#include "harness/impact/benchmark_dependencies.h"
#include "harness/pairing/launcher.h"
#include "harness/store/store.h"

namespace harness {

// Analyses an in-place build, using the artefacts listed in the current bench.toml. Nothing is known about a bare
// command, which may read any file.
BuildCode code_in_place(const Version& version);

// Stores the hashes for one side of the tasks. Tasks that measure a single version only have a base side. Competitors
// are skipped, and so are benchmarks whose code is unknown.
void keep_code(Store& store, const Build& build, BuildCode& code, std::span<const Task> tasks, Side side);

}  // namespace harness
