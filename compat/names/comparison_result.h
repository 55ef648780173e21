// Earlier names for the declarations of the header below.
#pragma once

#include "harness/session/compared.h"

namespace harness {

using Compared = ComparisonResult;

}  // namespace harness
