// Hashes the code that a Java virtual machine runs. No two builds of a jar are identical byte for byte, because a jar
// records its build time, and a new comment shifts the line numbers in a class.
#pragma once

#include <string>
#include <string_view>

#include "harness/process/suite.h"

namespace harness {

inline constexpr SuiteKind java_suite_kind = SuiteKind::jmh;

// Returns the hash of a file on a class path. It leaves out the line numbers of classes, the times and the order of the
// files in a jar, the copy of pom.xml there, and the attributes of a manifest that the virtual machine doesn't act on.
// Other files, and those that can't be parsed, are hashed verbatim.
std::string java_hash(std::string_view path, const std::string& content);

}  // namespace harness
