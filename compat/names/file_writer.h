// Earlier names for the declarations of the header below.
#pragma once

#include "harness/output/written_file.h"

namespace harness {

using WrittenFile = FileWriter;

}  // namespace harness
