// Hashes the code that a Java virtual machine runs. No two builds of a jar are identical byte for byte, because a jar
// records its build time, and a new comment shifts the line numbers in a class.
#pragma once

#include <string>
#include <string_view>

namespace harness {

// Returns the hash of a file on a class path. The hash ignores the line numbers in classes, the timestamps and order of
// the files in a jar, the jar's copy of pom.xml, and manifest attributes that the virtual machine doesn't act on. Other
// files, and files that can't be parsed, are hashed verbatim.
std::string java_hash(std::string_view path, const std::string& content);

}  // namespace harness
