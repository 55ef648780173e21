// Notices a suite that measures a build for debugging or coverage. Its times say little about what users run.
#pragma once

#include <optional>

#include "harness/model/model.h"
#include "harness/pairing/launcher.h"
#include "harness/versions/version_pair.h"

namespace harness {

// Looks at the suite's command, its environment, its program, and the files that its trials have touched so far. It
// starts no process. The text of the warning, W137, begins with `which`.
std::optional<Finding> find_debug_build(const Version& version, const Arm& arm, const std::string& which = "");

}  // namespace harness
