// Determines which suites a comparison of commits needs. If a filter or a platform excludes all benchmarks of a suite,
// that suite needn't be built. The local build provides the list of each suite's benchmarks.
#pragma once

#include <optional>
#include <set>
#include <string>

#include "harness/builds/builder.h"
#include "harness/config/config.h"
#include "harness/versions/measurement_tools.h"
#include "harness/versions/request.h"

namespace harness {

// Returns the names of the suites that have no requested benchmark. If no suite has a requested benchmark, all are
// considered needed, because the benchmark may be new. A suite that isn't built, or can't be listed, is assumed to be
// needed.
std::set<std::string> needless_suites(const Config& config, const MeasurementOptions& measuring, Tools& tools);

// Removes these suites from the configuration, along with the commands and files that only they need.
Config without(Config config, const std::set<std::string>& suites);

// Like without(), but keeps the commands of the removed suites if the cache has a build with them, such as a gate's.
// Fewer commands would be another build.
Config without_unless_built(const Config& config, const std::set<std::string>& suites, Repository& repository,
                            const Checkout& checkout, Layout layout);

// Removes the command, target or artefact that an older version can't build, and the suites that need it. Returns
// nothing if no suite would be left, or if it's unclear which suites are affected.
std::optional<Config> without_unbuilt(Config config, const Unbuilt& unbuilt);

}  // namespace harness
