// Earlier names for the declarations of the header below.
#pragma once

#include "harness/impact/binary/call_targets.h"

namespace harness {

using CalledNames = CallTargets;

}  // namespace harness
