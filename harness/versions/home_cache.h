// Many programs keep their results in ~/.cache, whatever XDG_CACHE_HOME says. A trial watches that folder, too, so that
// their first run can be measured without it (first_runs.h).
#pragma once

#include <string>
#include <vector>

#include "harness/process/tracing/opened_files.h"

namespace harness {

std::vector<std::string> with_home_cache(std::vector<std::string> watched_folders);

// Removes the paths that the trace only has because of with_home_cache(). Returns whether the program has read or
// written a file there that belongs to no build tool.
bool extract_home_cache(WatchedRun& run, const std::vector<std::string>& watched_folders);

}  // namespace harness
