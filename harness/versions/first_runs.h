// A program that keeps its results for later only does the work in its first run. Users meet both kinds of run, so both
// are compared.
#pragma once

#include "harness/versions/measurement_tools.h"
#include "harness/versions/version_pair.h"

namespace harness {

// Adds a suite "NAME (first run)" to both versions for each suite without `prepare` that keeps files in its TMPDIR, its
// XDG_CACHE_HOME or a commit's tree. Each of its runs begins without those files.
void add_first_runs(Version& base, Version& head, Tools& tools);

}  // namespace harness
