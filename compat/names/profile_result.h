// Earlier names for the declarations of the header below.
#pragma once

#include "harness/session/profiled.h"

namespace harness {

using Profiled = ProfileResult;

}  // namespace harness
