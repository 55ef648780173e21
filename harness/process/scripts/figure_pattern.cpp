#include "harness/process/scripts/figure_pattern.h"

#include <cmath>
#include <regex>
#include <sstream>

#include "harness/process/errors/terminal_text.h"
#include "harness/support/trimmed.h"

namespace harness {
namespace {

bool matches_only_numbers(const std::string& group) {
  const std::regex expression(group);
  const auto matches = [&](const char* text) { return std::regex_match(text, expression); };
  return (matches("1") || matches("1.5")) && !matches("a") && !matches("abc");
}

}  // namespace

FigurePattern parse_figure_pattern(const std::string& pattern) {
  static const std::regex label(R"(\?P?<(\w+)>)");
  FigurePattern parsed;
  std::size_t groups = 0, first_begin = 0, groups_in_first = 0;
  std::vector<std::size_t> open;  // the numbers of the open groups; 0 for one that doesn't capture
  std::string first_group;
  bool in_class = false;
  for (std::size_t at = 0; at < pattern.size(); ++at) {
    const char c = pattern[at];
    parsed.expression += c;
    if (c == '\\' && at + 1 < pattern.size()) {
      parsed.expression += pattern[++at];
    } else if (in_class || c == '[') {
      in_class = c != ']';
    } else if (std::cmatch found; c == '(') {
      const bool is_named = std::regex_search(&pattern[at + 1], found, label, std::regex_constants::match_continuous);
      open.push_back(is_named || pattern[at + 1] != '?' ? ++groups : 0);
      if (open.back() == 1) first_begin = parsed.expression.size() - 1;
      if (!is_named) continue;
      at += std::size_t(found.length());
      parsed.has_named_groups = true;
      if (found[1] == "name") parsed.name = groups;
      if (found[1] == "value") parsed.value = groups;
      if (found[1] == "unit") parsed.unit = groups;
    } else if (c == ')' && !open.empty()) {
      if (open.back() == 1) {
        first_group = parsed.expression.substr(first_begin);
        groups_in_first = groups;
      }
      open.pop_back();
    }
  }
  if (parsed.has_named_groups || groups == groups_in_first || matches_only_numbers(first_group)) return parsed;
  parsed.name = 1;
  parsed.value = groups_in_first + 1;
  parsed.unit = groups > parsed.value ? groups : 0;
  return parsed;
}

std::vector<ScriptFigure> figures_by_pattern(const FigurePattern& pattern, const std::string& output) {
  constexpr std::size_t max_line_bytes = 4000;  // std::regex recurses over every character
  const std::regex expression(pattern.expression);
  std::vector<ScriptFigure> figures;
  std::istringstream lines(final_text(output));
  for (std::string line; std::getline(lines, line);) {
    if (line.size() > max_line_bytes) continue;
    for (std::sregex_iterator match(line.begin(), line.end(), expression), none; match != none; ++match) {
      const std::string name = trimmed(match->str(pattern.name), " \t"),
                        own_unit = pattern.unit == 0 ? "" : trimmed(match->str(pattern.unit), " \t");
      std::optional<Reading> reading = parse_reading(match->str(pattern.value));
      // Without named groups, a number in the first group means that the pattern is one for a single number.
      const std::optional<Reading> first = pattern.has_named_groups ? std::nullopt : parse_reading(name);
      if (!reading || name.empty() || (first && first->unit.empty())) continue;
      // The last group may also be a part of the number, as in (\d+(\.\d+)?).
      if (reading->unit.empty() && own_unit.find_first_of("0123456789") == std::string::npos) reading->unit = own_unit;
      figures.push_back({name, {*reading}});
    }
  }
  make_names_unique(figures);
  return figures;
}

}  // namespace harness
