// Fixes libtool's wrapper scripts. For a program that uses the project's own library, libtool builds a script that
// starts the real program in .libs with the libraries in the build folder, which belong to whichever commit was built
// last.
#pragma once

#include <string>

namespace harness {

// Replaces such scripts in `kept` with scripts that use this build's program and libraries, which are copied from the
// checkout `source`. `final` is the eventual path of `kept`.
void keep_libtool_programs(const std::string& source, const std::string& kept, const std::string& final);

}  // namespace harness
