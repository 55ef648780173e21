// Earlier names for the declarations of the header below.
#pragma once

#include "harness/process/no_sharing_reason.h"

namespace harness {

using TurnsFor = NoSharingReason;

}  // namespace harness
