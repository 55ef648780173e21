// Formats the label of a build for display.
#pragma once

#include <string>

#include "harness/model/model.h"

namespace harness {

// Returns "main  bab414eaff": the name that the user typed, and the commit if it adds information. The commit of
// executables that were passed by path is unknown.
std::string build_text(const Build& build);

}  // namespace harness
