// Earlier names for the declarations of the header below.
#pragma once

#include "harness/store/shared/server.h"

namespace harness {

using Refused = DataRejected;

}  // namespace harness
