#include "harness/process/scripts/figures.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <set>
#include <utility>

#include "harness/process/errors/terminal_text.h"
#include "harness/process/scripts/amounts.h"
#include "harness/process/scripts/table_units.h"
#include "harness/support/lower_case.h"
#include "harness/text/foreign_unit.h"

namespace harness {
namespace {

std::string base_unit_of(const ScriptFigure& figure) { return foreign_unit(figure.readings.at(0).unit).unit; }

std::string with_unit_in_name(const std::string& name, const std::string& unit) {
  return unit.empty() ? name : name + " [" + unit + "]";
}

}  // namespace

void make_names_unique(std::vector<ScriptFigure>& figures) {
  using Key = std::pair<std::string, std::string>;  // name, base unit
  std::map<Key, std::set<std::string>> sections;
  for (const ScriptFigure& figure : figures) sections[{figure.name, base_unit_of(figure)}].insert(figure.section);
  std::map<Key, std::size_t> counts;
  for (ScriptFigure& figure : figures) {
    const std::string unit = base_unit_of(figure);
    if (sections[{figure.name, unit}].size() > 1 && !figure.section.empty())
      figure.name = figure.section + "/" + figure.name;
    if (const std::size_t count = ++counts[{figure.name, unit}]; count > 1) figure.name += " #" + std::to_string(count);
  }
  std::set<std::string> taken;
  for (ScriptFigure& figure : figures) {
    if (!taken.insert(figure.name).second) figure.name = with_unit_in_name(figure.name, base_unit_of(figure));
  }
}

std::vector<ScriptFigure> script_figures(const std::string& output) {
  const std::string text = final_text(output);
  std::vector<ScriptFigure> figures = figures_in_json(text), of_lines = figures_in_lines(with_units_of_columns(text));
  make_names_unique(figures);
  make_names_unique(of_lines);
  std::ranges::move(of_lines, std::back_inserter(figures));
  return figures;
}

std::vector<ScriptFigure> likely_results(std::vector<ScriptFigure> figures) {
  const auto drop_unless_only_kind = [&](const auto& is_unlikely) {
    if (!std::ranges::all_of(figures, is_unlikely)) std::erase_if(figures, is_unlikely);
  };
  drop_unless_only_kind([](const ScriptFigure& figure) { return !figure.is_json; });
  // A bare number in a line is most often a setting or a checksum.
  drop_unless_only_kind([](const ScriptFigure& figure) { return !figure.is_json && figure.readings[0].unit.empty(); });
  return figures;
}

bool is_failure_word(const std::string& word) {
  const std::string lower = lower_case(word);
  return lower == "failed" || lower == "error" || lower == "crashed" || lower == "skipped" || lower == "aborted" ||
         word == "TIMEOUT" || word.ends_with("Error") || word.ends_with("Exception");
}

std::optional<Reading> find_reading(const std::vector<ScriptFigure>& figures, const std::string& name,
                                    const std::string& unit) {
  const std::string base_unit = foreign_unit(unit).unit;
  // Another line with the same name may have come or gone since the name was written down.
  const std::string suffix = with_unit_in_name("", base_unit), longer = name + suffix,
                    shorter = name.ends_with(suffix) ? name.substr(0, name.size() - suffix.size()) : name;
  for (const std::string* wanted : {&name, &longer, &shorter}) {
    for (const ScriptFigure& figure : figures) {
      if (figure.name != *wanted) continue;
      for (const Reading& reading : figure.readings) {
        if (std::optional<Reading> found = converted(reading, unit)) return found;
      }
    }
  }
  return std::nullopt;
}

std::optional<Better> direction_of_unit(const std::string& unit) {
  const ForeignUnit known = foreign_unit(unit);
  const std::string word = lower_case(unit);
  if (has_ratios(known.kind) || word == "allocs/op") return Better::less;
  constexpr std::string_view unwanted_events[] = {"alloc", "collision", "drop", "err",   "evict",  "fail",
                                                  "fault", "miss",      "retr", "stall", "timeout"};
  const auto is_counted = [&](std::string_view event) { return word.starts_with(event); };
  if (known.better == Better::more && std::ranges::none_of(unwanted_events, is_counted)) return Better::more;
  return std::nullopt;
}

}  // namespace harness
