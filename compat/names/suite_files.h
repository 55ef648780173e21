// Earlier names for the declarations of the header below.
#pragma once

#include "harness/impact/suite_files.h"

namespace harness {

using InPlace = InPlaceBuild;

}  // namespace harness
