// A project may pin its interpreter or compiler in a file such as .python-version or .nvmrc. Only version managers read
// those files, so without one, both versions get the same runtime, and a change of the pin would pass unmeasured.
#pragma once

#include <string>

#include "harness/versions/version_pair.h"

namespace harness {

// Throws Error(no_verdict) if the commits pin different releases of a runtime that they use, but both got the same one.
// `inside` is the folder of bench.toml, relative to the root of the repository.
void refuse_ignored_runtime_pins(const VersionPair& sides, const std::string& inside);

}  // namespace harness
