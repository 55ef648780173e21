// Earlier names for the declarations of the header below.
#pragma once

#include "harness/formats/skipped_records.h"

namespace harness {

using LeftOut = SkippedRecords;

}  // namespace harness
