// Earlier names for the declarations of the header below.
#pragma once

#include "harness/record/single_run.h"

namespace harness {

using Ran = RunResult;

}  // namespace harness
