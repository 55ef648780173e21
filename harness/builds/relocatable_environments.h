// A Python environment names the folder in which it was made: in the first line of its scripts, and where a package is
// installed as editable. A copy of the checkout would therefore run the code of whichever commit was built last.
#pragma once

#include <filesystem>

namespace harness {

// Replaces those paths with relative ones, in each virtual environment below `root`. If a path remains, the trial of a
// benchmark notices it, and each version gets a build folder of its own.
void make_environments_relocatable(const std::filesystem::path& root);

}  // namespace harness
