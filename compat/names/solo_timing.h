// Earlier names for the declarations of the header below.
#pragma once

#include "harness/record/solo_timing.h"

namespace harness {

using Failed = BenchmarkFailure;
using Timed = TimingResult;

}  // namespace harness
