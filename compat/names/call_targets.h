// Earlier names for the declarations of the header below.
#pragma once

#include "harness/code/called_names.h"

namespace harness {

using CalledNames = CallTargets;

}  // namespace harness
