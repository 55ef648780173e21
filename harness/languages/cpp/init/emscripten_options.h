// Finds the CMake options with which a project configures its own Emscripten build.
#pragma once

#include <string>
#include <vector>

namespace setup {

// Returns the options of the first preset that uses Emscripten, or else of the first call of `emcmake cmake` in these
// files. They leave out the build type and the toolchain, and any value that needs a variable.
std::vector<std::string> own_emscripten_options(const std::vector<std::string>& files);

}  // namespace setup
