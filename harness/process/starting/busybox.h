// Adapts commands to BusyBox, which provides the basic utilities on Alpine.
#pragma once

#include "harness/process/process.h"

namespace harness {

// `init` writes `env -C folder program` for the packages of a workspace, but BusyBox's env has no such option. If `env`
// is BusyBox's, this removes the option and makes its folder the command's working folder. Other commands are returned
// unchanged.
Command for_busybox_env(Command command);

}  // namespace harness
