#include "harness/config/number_pattern.h"

#include <fmt/format.h>

#include <regex>

#include "harness/process/scripts/figure_pattern.h"
#include "harness/support/input_limits.h"

namespace harness {

std::string pattern_size_problem(const std::string& pattern) {
  if (!exceeds_pattern_limits(pattern)) return "";
  return fmt::format("is too large: the limits are {} bytes and {} levels of parentheses", longest_name,
                     deepest_nesting);
}

std::string pattern_problem(const std::string& pattern, const std::string& example) {
  if (std::string problem = pattern_size_problem(pattern); !problem.empty()) return problem;
  try {
    if (pattern.empty() || std::regex(pattern).mark_count() > 0) return "";
  } catch (const std::regex_error& error) {
    return std::string("isn't a regular expression: ") + error.what();
  }
  return "needs parentheses around the number, such as '" + example + "'";
}

std::string figure_pattern_problem(const std::string& pattern) {
  if (std::string problem = pattern_size_problem(pattern); !problem.empty()) return problem;
  try {
    const FigurePattern parsed = parse_figure_pattern(pattern);
    if (parsed.has_named_groups && (parsed.name == 0 || parsed.value == 0))
      return "has named groups, so it needs both (?<name>...) and (?<value>...)";
    return pattern_problem(parsed.expression, "loss: (\\S+)");
  } catch (const std::regex_error& error) {
    return std::string("isn't a regular expression: ") + error.what();
  }
}

}  // namespace harness
