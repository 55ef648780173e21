// Checks a request against the local build before any commit is built. Commits take minutes to build, and only then can
// their benchmarks be listed. The local build often reveals a typo at once, but commits may differ, so this only warns.
#pragma once

#include <string>

#include "harness/versions/measurement_tools.h"
#include "harness/versions/request.h"

namespace harness {

// Whether the current project has a build whose benchmarks can be listed.
bool has_local_build(Tools& tools);

// Prints a note if nothing in the local build matches the filter and lanes, or if it lacks the given `benchmark`.
// Prints nothing if there is no local build.
void warn_if_filter_matches_nothing(const MeasurementOptions& measuring, const std::string& benchmark, Tools& tools);

}  // namespace harness
