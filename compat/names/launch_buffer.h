// Earlier names for the declarations of the header below.
#pragma once

#include "harness/compare/times/launch_buffer.h"

namespace harness {

using GatheredLaunches = LaunchBuffer;

}  // namespace harness
