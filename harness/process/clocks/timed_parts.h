// Reads when a process timed each of its benchmarks. Our hooks append "BEGIN END NAME" to the file `timed` in their
// folder, in nanoseconds of the time of day, because the clock for a shared core differs between processes.
#pragma once

#include <map>
#include <string>

namespace harness {

struct TimeSpan {
  double start_s, end_s;
};

using TimedParts = std::map<std::string, TimeSpan>;  // by the suite's name for the benchmark

// Returns nothing if the tool has no such hook. The spans are a little wider than reported: two parts that are shorter
// than a time slice can't overlap on one core, although they meet the same noise.
TimedParts read_timed_parts(const std::string& folder);

}  // namespace harness
