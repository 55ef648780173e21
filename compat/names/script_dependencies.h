// Earlier names for the declarations of the header below.
#pragma once

#include "harness/unchanged/read_files.h"

namespace harness {

using ReadFiles = ScriptDependencies;

}  // namespace harness
