// Earlier names for the declarations of the header below.
#pragma once

#include "harness/compare/times/runner.h"

namespace harness {

using Subject = BenchmarkState;

}  // namespace harness
