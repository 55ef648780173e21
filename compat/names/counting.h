// Earlier names for the declarations of the header below.
#pragma once

#include "harness/compare/counting.h"

namespace harness {

using Counted = CountResults;
using CountedAlone = SoloCountResults;

}  // namespace harness
