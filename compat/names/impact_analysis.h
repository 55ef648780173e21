// Earlier names for the declarations of the header below.
#pragma once

#include "harness/impact/impact_analysis.h"

namespace harness {

using Untouched = ImpactAnalysis;

}  // namespace harness
