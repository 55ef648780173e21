// Earlier names for the declarations of the header below.
#pragma once

#include "harness/process/fair_clock/summary.h"

namespace fair_clock {

using Seen = ThreadActivity;

}  // namespace fair_clock
