// Earlier names for the declarations of the header below.
#pragma once

#include "harness/formats/left_out.h"

namespace harness {

using LeftOut = SkippedRecords;

}  // namespace harness
