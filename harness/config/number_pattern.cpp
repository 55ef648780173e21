#include "harness/config/number_pattern.h"

#include <regex>

namespace harness {

std::string pattern_problem(const std::string& pattern, const std::string& example) {
  try {
    if (pattern.empty() || std::regex(pattern).mark_count() > 0) return "";
  } catch (const std::regex_error& error) {
    return std::string("isn't a regular expression: ") + error.what();
  }
  return "needs parentheses around the number, such as '" + example + "'";
}

}  // namespace harness
