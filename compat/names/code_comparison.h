// Earlier names for the declarations of the header below.
#pragma once

#include "harness/unchanged/unchanged.h"

namespace harness {

using CodeOf = CodeImpact;
using UnchangedCode = CodeComparison;

}  // namespace harness
