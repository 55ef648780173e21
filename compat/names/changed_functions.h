// Earlier names for the declarations of the header below.
#pragma once

#include "harness/impact/changed_functions.h"

namespace harness {

using Altered = ChangedFunctions;

}  // namespace harness
