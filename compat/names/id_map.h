// Earlier names for the declarations of the header below.
#pragma once

#include "harness/store/shared/id_map.h"

namespace harness {

using Things = IdMap;

}  // namespace harness
