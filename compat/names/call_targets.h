// Earlier names for the declarations of the header below.
#pragma once

#include "harness/binary/call_targets.h"

namespace harness {

using CalledNames = CallTargets;

}  // namespace harness
