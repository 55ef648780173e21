// Earlier names for the declarations of the header below.
#pragma once

#include "harness/unchanged/untouched.h"

namespace harness {

using Untouched = ImpactAnalysis;

}  // namespace harness
