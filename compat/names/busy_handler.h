// Earlier names for the declarations of the header below.
#pragma once

#include "harness/store/busy.h"

namespace harness {

using Busy = BusyHandler;

}  // namespace harness
