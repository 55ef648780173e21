// Tells from an executable or a shared library whether it was built for debugging, coverage or a sanitizer.
#pragma once

#include <string>

namespace harness {

// Returns how the file was built, such as "without optimisation" or "for coverage". The result is "" for an ordinary
// build, and for any file that isn't ELF.
std::string debug_build_of(const std::string& file);

}  // namespace harness
