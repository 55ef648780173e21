// Earlier names for the declarations of the header below.
#pragma once

#include "harness/compare/comparison_result.h"

namespace harness {

using Compared = ComparisonResult;

}  // namespace harness
