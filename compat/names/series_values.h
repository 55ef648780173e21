// Earlier names for the declarations of the header below.
#pragma once

#include "harness/runs/series_values.h"

namespace harness {

using Twins = ImplementationIndex;

}  // namespace harness
