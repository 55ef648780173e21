// Finds out whether a project can be compiled to WebAssembly with Emscripten.
#pragma once

#include <string>
#include <vector>

namespace setup {

// Returns the project's build files, scripts and CI files that name Emscripten or one of its programs.
std::vector<std::string> files_naming_emscripten();

}  // namespace setup
