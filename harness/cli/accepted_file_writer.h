// Writes the files of baselines/accepted/, for `accept` and `regressions accept`.
#pragma once

#include <string>

#include "harness/config/accepted_file.h"

namespace cli {

// Adds the slowdowns to the project's file with the same base and commit, or to a new file. They replace earlier
// entries with that base. Returns the path from the project's folder.
std::string write_accepted_file(const std::string& project, harness::AcceptedFile wanted);

}  // namespace cli
