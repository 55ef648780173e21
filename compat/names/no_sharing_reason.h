// Earlier names for the declarations of the header below.
#pragma once

#include "harness/suite/turns_for.h"

namespace harness {

using TurnsFor = NoSharingReason;

}  // namespace harness
