// Earlier names for the declarations of the header below.
#pragma once

#include "harness/text/benchmark_packages.h"

namespace harness {

inline void keep_packages(Build& build, const Packages& packages) { store_packages(build, packages); }

}  // namespace harness
