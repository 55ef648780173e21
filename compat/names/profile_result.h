// Earlier names for the declarations of the header below.
#pragma once

#include "harness/profile/profile_result.h"

namespace harness {

using Profiled = ProfileResult;

}  // namespace harness
