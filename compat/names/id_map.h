// Earlier names for the declarations of the header below.
#pragma once

#include "harness/store/shared/things.h"

namespace harness {

using Things = IdMap;

}  // namespace harness
