// Checks a regular expression that is meant to find a number in a program's output.
#pragma once

#include <string>

namespace harness {

// Returns what's wrong with the pattern, such as "isn't a regular expression: ...", or "". An empty pattern is fine.
std::string pattern_problem(const std::string& pattern, const std::string& example);

}  // namespace harness
