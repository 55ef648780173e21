#include "harness/process/scripts/table_units.h"

#include <fmt/format.h>

#include <algorithm>
#include <regex>
#include <sstream>
#include <vector>

#include "harness/process/scripts/figures.h"
#include "harness/support/trimmed.h"
#include "harness/text/foreign_unit.h"

namespace harness {
namespace {

bool is_bare_number(const std::string& cell) {
  const std::optional<Reading> reading = parse_reading(cell);
  return reading && reading->unit.empty();
}

bool is_header_with_units(const std::vector<std::string>& cells) {
  static const std::regex number(R"((^|\W)\d)");
  const auto has_number = [](const std::string& cell) { return std::regex_search(cell, number); };
  const auto has_unit = [](const std::string& cell) { return !unit_in_title(cell).empty(); };
  return cells.size() > 1 && std::ranges::none_of(cells, has_number) && std::ranges::any_of(cells, has_unit);
}

bool has_own_time(const std::string& cell) {
  const std::optional<Reading> reading = parse_reading(cell);
  return reading && foreign_unit(reading->unit).kind == MetricKind::time;
}

// Returns "" if the cells have no number under a unit, or need none.
std::string row_with_units(const std::vector<std::string>& titles, const std::vector<std::string>& cells) {
  static const std::regex spread(R"(std|dev|\bsd\b|err|margin|iqr|±)", std::regex::icase),
      typical("median|p50|mean|avg|average", std::regex::icase),
      statistic(R"(\b(min|max|median|p\d+|mean|avg|average|best|worst|total|time|rate|throughput)\b)",
                std::regex::icase);
  if (std::ranges::any_of(cells, has_own_time)) return "";
  std::string name, values;
  std::vector<std::string> other_columns;
  for (std::size_t i = 0; i < cells.size(); ++i) {
    const std::string unit = unit_in_title(titles[i]);
    if (unit.empty() && values.empty()) {
      if (titles[i] != "(index)" || !is_bare_number(cells[i])) name += cells[i] + "  ";  // as in console.table()
      continue;
    }
    const std::string number = trimmed(cells[i].substr(0, cells[i].find("±")), " ");
    if (unit.empty() || std::regex_search(titles[i], spread) || !is_bare_number(number)) continue;
    if (!values.empty() && !std::regex_search(titles[i], statistic) && titles[i].find(' ') != std::string::npos)
      other_columns.push_back(fmt::format("{}: {} {}", titles[i].substr(0, titles[i].rfind(' ')), number, unit));
    values += fmt::format("  {}{} {}", std::regex_search(titles[i], typical) ? "mean=" : "", number, unit);
  }
  name = trimmed(name, " ");
  if (name.empty() || values.empty()) return "";
  std::string lines = name + ":" + values;
  for (const std::string& column : other_columns) lines.append("\n").append(name).append("/").append(column);
  return lines;
}

}  // namespace

std::vector<std::string> cells_of_row(const std::string& line, bool splits_at_commas) {
  static const std::regex bar(R"(\||│|┃)"), gap("\t+|  +"), comma(",");
  const std::string row = trimmed(line, " \t\r");
  const std::regex& separator = std::regex_search(row, bar)                        ? bar
                                : std::regex_search(row, gap) || !splits_at_commas ? gap
                                                                                   : comma;
  std::vector<std::string> cells;
  for (std::sregex_token_iterator cell(row.begin(), row.end(), separator, -1), none; cell != none; ++cell)
    cells.push_back(trimmed(cell->str(), " \t'\""));
  return cells;
}

std::string unit_in_title(const std::string& title) {
  static const std::regex ending(R"([(\[]([^()\[\]]+)[)\]]$|(?:^|[ _])([^ _()\[\]]{2,})$|_(s)$)"),
      rate("[_ ]per[_ ]s(ec(ond)?)?$");
  if (std::regex_search(title, rate)) return "ops/s";
  std::smatch found;
  if (!std::regex_search(title, found, ending)) return "";
  const std::string unit = found.str(1) + found.str(2) + found.str(3);
  return unit != "min" && direction_of_unit(unit) ? unit : "";  // That's more likely a minimum than minutes.
}

std::string with_units_of_columns(const std::string& output) {
  std::string text;
  std::vector<std::string> titles;
  std::istringstream lines(output);
  for (std::string line; std::getline(lines, line);) {
    const bool has_columns = line.size() <= max_figure_line_bytes && line.find("\":") == std::string::npos &&
                             (line.find_first_of("|,\t") != std::string::npos || line.find("  ") != std::string::npos ||
                              line.find("│") != std::string::npos || line.find("┃") != std::string::npos);
    const std::vector<std::string> cells = has_columns ? cells_of_row(line) : std::vector<std::string>();
    if (is_header_with_units(cells)) {
      titles = cells;
      line.clear();
    } else if (cells.size() == titles.size()) {
      if (std::string row = row_with_units(titles, cells); !row.empty()) line = std::move(row);
    }
    text += line + "\n";
  }
  return text;
}

}  // namespace harness
