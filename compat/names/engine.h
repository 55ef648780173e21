// Earlier names for the declarations of the header below.
#pragma once

#include "harness/engine.h"

namespace harness {

using PairRule = StoppingRule;

}  // namespace harness
