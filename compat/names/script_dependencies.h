// Earlier names for the declarations of the header below.
#pragma once

#include "harness/impact/script_dependencies.h"

namespace harness {

using ReadFiles = ScriptDependencies;

}  // namespace harness
