// Earlier names for the declarations of the header below.
#pragma once

#include "harness/gate/pairs_to_decide.h"

namespace gate {

using Seen = ObservedInterval;

}  // namespace gate
