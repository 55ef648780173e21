// Earlier names for the declarations of the header below.
#pragma once

#include "harness/text/file_writer.h"

namespace harness {

using WrittenFile = FileWriter;

}  // namespace harness
