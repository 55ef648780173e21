// Earlier names for the declarations of the header below.
#pragma once

#include "harness/sides/request.h"

namespace harness {

using Measuring = MeasurementOptions;

}  // namespace harness
