// A configuration is one way to build and run a project, such as one job of a matrix. Each has a history of its own.
// A session's details name it.
#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <string>

#include "harness/model/model.h"

namespace harness {

// Returns $SWARMPERF_CONFIGURATION, or "".
std::string named_configuration();

// Adds the name to a session's details.
std::string with_configuration(const std::string& details, const std::string& name);

// Describes a run or an import.
struct RunPurpose {
  std::string configuration = {};
  std::string backfill = {};    // the request of `backfill`, or "" if the session is from another command
  bool is_whole_suite = false;  // `backfill` timed all benchmarks.
};
RunPurpose run_purpose_of(const std::string& details);

// Returns the purposes of all runs and imports, by session. Earlier versions of `backfill` stored no configuration, so
// their runs get that of the next one that did, or else `first`. Names lose their secrets, and the variables that the
// project around `folder` doesn't use.
std::map<std::int64_t, RunPurpose> run_purposes_of(std::span<const Session> sessions, const std::string& first = "",
                                                   const std::string& folder = "");

// If a history has several configurations, their names follow those of the platforms: "native [CFLAGS=-O3]".
std::string lane_with_configuration(const std::string& lane, const std::string& name);
std::string plain_lane(const std::string& lane);
std::string configuration_in(const std::string& lane);

}  // namespace harness
