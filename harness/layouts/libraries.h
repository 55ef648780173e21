// Shared libraries of the project itself. An executable finds them by the absolute path at which it was linked, and
// that is the checkout, which all refs share: both sides of a comparison would load the library that was built last.
#pragma once

#include <string>

namespace harness {

// Copies what the executables in `kept` load from the checkout `source`, where they were built, to the same relative
// places, and makes them look there: in `final`, the later name of `kept`, whose path is as long as that of `source`.
// Does nothing for a version that was built in its final folder. Throws Error(build) where one would still load
// something from the checkout.
void keep_libraries(const std::string& source, const std::string& kept, const std::string& final);

// The folders in which the loader looks for a program's libraries, joined by colons.
struct RunPath {
  std::string folders = {};
  bool is_inherited = false;  // DT_RPATH, which also holds for the libraries' own libraries, and not DT_RUNPATH
};
RunPath run_path_of(const std::string& program);

// Replaces a path by one of the same length in the names that the loader reads from a program.
void redirect_libraries(const std::string& program, const std::string& from, const std::string& to);

}  // namespace harness
