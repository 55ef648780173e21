// Preloads the libraries that are installed next to swarmperf into a command, with LD_PRELOAD.
#pragma once

#include <string>

#include "harness/process/process.h"

namespace harness {

// Returns whether the library is installed next to swarmperf, and the user doesn't preload any libraries.
bool can_preload(const std::string& library);

// Adds a library of swarmperf to those that the command and its children load. If its path can't be part of LD_PRELOAD,
// a link is made in `folder`, which must exist until the command has ended.
void preload(Command& command, const std::string& library, const std::string& folder);
// Adds a library that the dynamic linker finds by its name.
void preload_installed(Command& command, const std::string& library);
// Removes a library that one of these functions added.
void remove_preload(Command& command, const std::string& library);

}  // namespace harness
