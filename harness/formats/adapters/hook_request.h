// Passes a request to the hooks that are loaded into JavaScript and Python suites.
#pragma once

#include <string>

#include "harness/process/adapter.h"

namespace harness {

// Returns whether this is a calibration run or one of the first pairs of a comparison. Such a run may take shortcuts,
// even if they make its results incomparable with those of `swarmperf run`.
bool is_short_run(const AdapterRequest& request);

// Writes the request as JSON next to its result file, and returns the path.
std::string write_hook_request(const AdapterRequest& request);

// During a listing, a hook appends {"started": NAME} to the result's path with the ending ".started", and
// {"finished": NAME} if that benchmark has worked or skipped itself. This returns the others, for Adapter::failed.
std::vector<std::string> unfinished_benchmarks(const AdapterRequest& request);

// Returns whether the request includes this benchmark; an empty request includes all. Parsers skip benchmarks that
// weren't requested, so that one failure doesn't hide the other results from the same process.
bool is_requested(const AdapterRequest& request, const std::string& name);

}  // namespace harness
