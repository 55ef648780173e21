// Earlier names for the declarations of the header below.
#pragma once

#include "harness/impact/code_comparison.h"

namespace harness {

using CodeOf = CodeImpact;
using UnchangedCode = CodeComparison;

}  // namespace harness
