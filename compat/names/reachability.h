// Earlier names for the declarations of the header below.
#pragma once

#include "harness/impact/reachability.h"

namespace harness {

using Reach = Reachability;

}  // namespace harness
