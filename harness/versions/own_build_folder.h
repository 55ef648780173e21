// Decides whether versions can share the folder in which they're built. `init` and the gate have to agree on that, or
// the gate builds both versions twice.
#pragma once

#include "harness/versions/file_footprints.h"

namespace harness {

bool uses_build_folder(const Footprints& version, const Footprint& trial);

// A trial that was too long to watch may have used that folder, too.
bool needs_own_build_folder(const Footprints& version, const Footprint& trial);

}  // namespace harness
