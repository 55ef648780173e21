// Decides what is built before the user's files are measured as they are. Whatever isn't built here is checked by
// leave_out_doubtful_commit().
#pragma once

#include <optional>
#include <string>

#include "harness/model/listener.h"
#include "harness/versions/version_pair.h"

namespace harness {

enum class Rebuild { if_missing, always };

// Builds the suites that have `built_by` in the user's own folder. Such a suite runs a copy of the tool's output, which
// the user's own `cargo bench` or Gradle task doesn't update.
// Call it before suites_here(), with the same `command`. Throws Error(build) if a build fails.
void rebuild_suites_here(const std::string& command, Rebuild when, Listener& listener);

// Builds the work tree as a gate does, for a command that compares or profiles. `command` is one suite, or "" for all.
// Returns nothing if the suites run in place: bench.toml doesn't say how to build them, or there's no repository, in
// which case they're built in place.
std::optional<Version> build_work_tree(const std::string& command, const MeasurementOptions& measuring, Tools& tools);

}  // namespace harness
