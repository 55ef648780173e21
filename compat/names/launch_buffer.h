// Earlier names for the declarations of the header below.
#pragma once

#include "harness/session/gathered_launches.h"

namespace harness {

using GatheredLaunches = LaunchBuffer;

}  // namespace harness
