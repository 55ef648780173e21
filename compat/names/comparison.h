// Earlier names for the declarations of the header below.
#pragma once

#include "harness/session/comparison.h"

namespace harness {

using Within = ComparisonOptions;

}  // namespace harness
