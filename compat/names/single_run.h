// Earlier names for the declarations of the header below.
#pragma once

#include "harness/session/measurement.h"

namespace harness {

using Ran = RunResult;

}  // namespace harness
