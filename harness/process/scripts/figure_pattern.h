// A `pattern` of bench.toml that captures a name and a value, and so finds several figures.
#pragma once

#include <string>
#include <vector>

#include "harness/process/scripts/figures.h"

namespace harness {

struct FigurePattern {
  std::string expression;                     // for std::regex, which has no named groups
  std::size_t name = 0, value = 0, unit = 0;  // the numbers of the groups; 0 if there is none
  bool has_named_groups = false;
};

// The groups may be called `name`, `value` and `unit`, as in (?<name>...) or (?P<name>...). Otherwise, they come in
// that order. `name` is 0 if the first group can only be a number, because such a pattern finds a single one. Throws
// std::regex_error.
FigurePattern parse_figure_pattern(const std::string& pattern);

std::vector<ScriptFigure> figures_by_pattern(const FigurePattern& pattern, const std::string& output);

}  // namespace harness
