// Checks a regular expression that is meant to find a number in a program's output.
#pragma once

#include <string>

namespace harness {

// Returns what's wrong with the pattern, such as "isn't a regular expression: ...", or "". An empty pattern is fine.
std::string pattern_problem(const std::string& pattern, const std::string& example);
// The same for a suite of the kind `metric`, whose pattern may also capture names.
std::string figure_pattern_problem(const std::string& pattern);
// Returns why any regular expression is beyond the limits, or "".
std::string pattern_size_problem(const std::string& pattern);

}  // namespace harness
