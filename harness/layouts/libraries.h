// Shared libraries of the project itself. An executable finds them by the absolute path at which it was linked, and
// that is the checkout, which all refs share: both sides of a comparison would load the library that was built last.
#pragma once

#include <string>

namespace harness {

// The folders in which the loader looks for a program's libraries, joined by colons.
struct RunPath {
  std::string folders = {};
  bool is_inherited = false;  // DT_RPATH, which also holds for the libraries' own libraries, and not DT_RUNPATH
};
RunPath run_path_of(const std::string& program);

// Replaces a path by one of the same length in the names that the loader reads from a program.
void redirect_libraries(const std::string& program, const std::string& from, const std::string& to);

}  // namespace harness
