// Earlier names for the declarations of the header below.
#pragma once

#include "harness/compare/comparison.h"

namespace harness {

using Within = ComparisonOptions;

}  // namespace harness
