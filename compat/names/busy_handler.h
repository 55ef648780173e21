// Earlier names for the declarations of the header below.
#pragma once

#include "harness/store/busy_handler.h"

namespace harness {

using Busy = BusyHandler;

}  // namespace harness
