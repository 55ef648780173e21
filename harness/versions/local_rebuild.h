// Builds suites in the user's own folder, if bench.toml has `built_by` for them. Such a suite runs a copy of the tool's
// output, which the user's own `cargo bench` or Gradle task doesn't update.
#pragma once

#include <string>

#include "harness/model/listener.h"

namespace harness {

enum class Rebuild { if_missing, always };

// Call it before suites_here(), with the same `command`. Throws Error(build) if a build fails.
void rebuild_suites_here(const std::string& command, Rebuild when, Listener& listener);

}  // namespace harness
