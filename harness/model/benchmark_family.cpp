#include "harness/model/benchmark_family.h"

#include <algorithm>
#include <ranges>
#include <string_view>

namespace harness {
namespace {

bool is_digit(char c) { return c >= '0' && c <= '9'; }

// "sha256" is a name, but "4KB" and "size-256" are parameters.
bool is_parameter(std::string_view part) {
  if (part.find_first_of("=:") != part.npos) return true;
  const std::string_view last_word = part.substr(part.find_last_of("-_") + 1);
  return !last_word.empty() && (is_digit(part[0]) || is_digit(last_word[0]));
}

}  // namespace

std::string family_pattern(const std::string& benchmark) {
  const std::size_t bracket = benchmark.find_first_of("[(");
  if (bracket != benchmark.npos && bracket > 0 && benchmark.back() == (benchmark[bracket] == '[' ? ']' : ')'))
    return benchmark.substr(0, bracket + 1) + '*' + benchmark.back();
  // The path of a test's file has slashes, too.
  const std::size_t end_of_file = std::min(benchmark.rfind("::"), benchmark.rfind(" > "));
  const std::size_t first_slash = benchmark.find('/', end_of_file == benchmark.npos ? 0 : end_of_file);
  if (first_slash == benchmark.npos) return benchmark;
  std::string pattern = benchmark.substr(0, first_slash);
  for (const auto range : std::string_view(benchmark).substr(first_slash + 1) | std::views::split('/')) {
    const std::string_view part(range);
    if (!is_parameter(part)) {
      pattern.append("/").append(part);
    } else if (!pattern.ends_with("/*")) {
      pattern += "/*";
    }
  }
  return pattern;
}

}  // namespace harness
