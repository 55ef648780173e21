// Earlier names for the declarations of the header below.
#pragma once

#include "harness/unchanged/altered.h"

namespace harness {

using Altered = ChangedFunctions;

}  // namespace harness
