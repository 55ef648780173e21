// Earlier names for the declarations of the header below.
#pragma once

#include "harness/compare/runner.h"

namespace harness {

using Subject = BenchmarkState;

}  // namespace harness
