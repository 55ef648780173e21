// Gives rows to the benchmarks that failed while their suite was listed (process/adapter.h). If both versions have such
// a benchmark and it failed in the old one, it's measured, and fails then. These are the other cases.
#pragma once

#include "harness/versions/listed_versions.h"

namespace harness {

// A failure may belong to a part of a suite, such as a file or a function with sub-benchmarks. Returns whether `name`
// is that part, or one of its benchmarks.
bool is_in_part(const std::string& name, const std::string& part);

// A new benchmark that fails isn't merely new, and those of a failed part aren't missing. If the part only fails in the
// old version, its benchmarks aren't compared.
void explain_listing_failures(ListedVersions& listed, Launcher& launcher);

}  // namespace harness
