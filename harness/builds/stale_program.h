// Detects a program that is older than one of its sources. Measuring it wouldn't reflect the current code.
#pragma once

#include <cstdint>
#include <string>

namespace harness {

// Returns a source that changed after the build, relative to the repository's root, or "" if none is known. Only files
// that the program was built from are considered, as recorded by its build system or in the program itself. Files that
// git merely rewrote while switching to another commit and back are ignored.
std::string changed_since_built(const std::string& program);

// Returns a file's modification time in nanoseconds since 1970, or 0 if it doesn't exist.
std::int64_t changed_ns(const std::string& path);

}  // namespace harness
