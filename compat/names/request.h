// Earlier names for the declarations of the header below.
#pragma once

#include "harness/versions/request.h"

namespace harness {

using Measuring = MeasurementOptions;

}  // namespace harness
