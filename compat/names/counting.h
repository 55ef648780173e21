// Earlier names for the declarations of the header below.
#pragma once

#include "harness/compare/metrics/counting.h"

namespace harness {

using Counted = CountResults;
using CountedAlone = SoloCountResults;

}  // namespace harness
