// Earlier names for the declarations of the header below.
#pragma once

#include "harness/process/background_load.h"

namespace harness {

using OthersLoad = BackgroundLoad;
using CoresTaken = CoreContention;

}  // namespace harness
