// Extracts the error from a build's output. Compilers, linkers, CMake and similar tools each mark errors differently,
// and parallel builds keep printing after an error.
#pragma once

#include <string>
#include <string_view>

namespace harness {

// A quick test before first_error(), whose regular expression would need minutes for a long log.
bool may_have_error(std::string_view output);

// Returns the first error with its continuation lines, each ending in a newline, or "" if none is recognised.
std::string first_error(const std::string& output);

// Returns up to three warnings from CMake, Meson or configure scripts, with their continuation lines as in
// first_error(). Warnings for the project's own developers are omitted.
std::string configuration_warnings(const std::string& output);

// Returns a message that names the missing program and how to install it, or "" if the build failed for another reason.
std::string missing_program(const std::string& output);

// Returns the target that the build system didn't recognise, or "" if the build failed for another reason.
std::string unknown_target(const std::string& output);

// Returns the last `count` non-empty lines, or fewer.
std::string last_lines(const std::string& text, int count);

}  // namespace harness
