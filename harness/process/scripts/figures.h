// Reads the results that a project's own benchmark script reports (docs/scripts.md). Suites of the kind `metric`,
// `init` and `import` all use these readers.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/model/model.h"

namespace harness {

inline constexpr std::size_t max_figure_line_bytes = 1000;  // std::regex recurses over every character

struct Reading {
  double value = 0;       // NaN if the script wrote something else
  std::string unit = {};  // as the script wrote it, or ""
  double step = 0;        // the value of its last digit; 0 if unknown
};

struct ScriptFigure {
  std::string name;
  // A line may have a time, a rate and a size. The one that best shows a slowdown comes first.
  std::vector<Reading> readings;
  std::string section = {};  // This tells it apart from another figure with the same name.
  bool is_json = false;
};

// Finds objects with a name, a unit and a value, and Bencher's format, anywhere among other output.
std::vector<ScriptFigure> figures_in_json(const std::string& output);
// Finds lines such as "parse large: 12.4 ms". The output must not have escape sequences.
std::vector<ScriptFigure> figures_in_lines(const std::string& output);

// Returns the figures of both kinds, with unique names, those of JSON first.
std::vector<ScriptFigure> script_figures(const std::string& output);
// Returns only the figures that are likely to be results: if there's JSON, the other lines are a log.
std::vector<ScriptFigure> likely_results(std::vector<ScriptFigure> figures);

// Tells equal names apart by their sections ("large/parse"), their units ("parse [B]"), or else a number ("parse #2").
void make_names_unique(std::vector<ScriptFigure>& figures);

// Removes bullets and punctuation around a name. Without a colon, it may also be followed by words such as "took".
std::string tidy_name(const std::string& text, bool ends_at_colon);

// Recognises words such as FAILED and TypeError.
bool is_failure_word(const std::string& word);

// Returns the figure's first reading that converts to this unit, in that unit.
std::optional<Reading> find_reading(const std::vector<ScriptFigure>& figures, const std::string& name,
                                    const std::string& unit);

// Parses a text that has only a number and perhaps a unit, such as "1,204.5 ms".
std::optional<Reading> parse_reading(std::string_view text);

// Returns nothing if the unit doesn't show whether less or more is better, as with "points" or "errors/s".
std::optional<Better> direction_of_unit(const std::string& unit);

}  // namespace harness
