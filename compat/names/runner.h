// Earlier names for the declarations of the header below.
#pragma once

#include "harness/session/runner.h"

namespace harness {

using Subject = BenchmarkState;

}  // namespace harness
