// Imports what a project's own benchmark script prints: a JSON list of name, unit and value, or lines such as
// "parse: 12.4 ms". The series are those that github-action-benchmark's data.js has for the same results.
#include <algorithm>

#include "harness/formats/convert.h"
#include "harness/formats/format.h"
#include "harness/formats/json_records.h"
#include "harness/formats/log_lines.h"
#include "harness/formats/skipped_records.h"
#include "harness/model/notices.h"
#include "harness/model/platforms.h"
#include "harness/process/protocol/gbench_json.h"
#include "harness/process/scripts/figures.h"

namespace harness::script_format {
namespace {

constexpr Notice<std::size_t, std::string> read_as_lines{
    "W205",
    "no tool's format was recognised, so only lines with a name and a figure were read: {}, such as '{}'",
    {"lines", "name"}};

std::vector<ScriptFigure> results_in(std::string text) {
  // Otherwise, the lines of such a file would be taken for the states of a progress bar.
  if (text.find('\n') == std::string::npos) std::ranges::replace(text, '\r', '\n');
  std::vector<ScriptFigure> figures = likely_results(script_figures(printed_text(text)));
  std::erase_if(figures, [](const ScriptFigure& figure) { return !figure.is_json && figure.readings[0].unit.empty(); });
  return figures;
}

// A list that's damaged mustn't lose results without a warning.
void check_list(const std::string& text, SkippedRecords& left_out) {
  if (!looks_like(text, '[', {"\"name\""})) return;
  const std::size_t inner = text.find_first_not_of(" \t\r\n[");
  if (text[inner] != '{') return;  // It begins with a log line.
  const std::size_t next_list = text.find("\n[", inner);
  const std::string list = without_bare_numbers(text.substr(0, text.rfind(']', next_list) + 1));
  parse_records(list.empty() ? text : list, "", [&](std::size_t number, json& object) {
    const std::string where = "record " + std::to_string(number) + ": ";
    left_out.attempt(where, [&] {
      name_of(object, "name", where);
      if (member(object, "value", where).is_structured()) throw BadFormat(where + "\"value\" must be a number");
    });
  });
}

std::vector<Record> read(const Input& input) {
  Record record = import_record(input.path, "unknown machine (script)");
  Launch launch = foreign_launch(0, native_platform);
  SkippedRecords left_out;
  check_list(input.text, left_out);
  const std::vector<ScriptFigure> figures = results_in(input.text);
  for (const ScriptFigure& figure : figures) {
    const std::string where = at_record(std::size_t(&figure - figures.data()) + 1, figure.name);
    left_out.attempt(where, [&] {
      const Reading& reading = figure.readings[0];
      const ForeignUnit unit = foreign_unit(reading.unit);
      const std::string metric = unit.kind == MetricKind::time ? "time" : unit.unit == "1" ? "value" : unit.unit;
      Series series = foreign_series(figure.name, metric, unit, native_platform);
      series.judged = direction_of_unit(reading.unit).has_value();
      if (unit.better == Better::more) series.version = 2;
      launch.samples.push_back(foreign_sample(std::move(series), {reading.value}, unit, where));
      launch.benchmarks.push_back(figure.name);
    });
  }
  if (!figures.empty() && !figures[0].is_json)
    record.findings.push_back(read_as_lines("", figures.size(), figures[0].name));
  left_out.tell(record, !launch.samples.empty());
  if (!launch.samples.empty()) record.launches.push_back(std::move(launch));
  return only(std::move(record));
}

bool fits(const Input& in) {
  constexpr std::size_t searched_bytes = 16 * sniffed_bytes;
  return std::ranges::any_of(results_in(in.text.substr(0, searched_bytes)), [](const ScriptFigure& figure) {
    const std::string& unit = figure.readings[0].unit;
    return figure.is_json ? !unit.empty() : direction_of_unit(unit).has_value();
  });
}

IMPORT({.name = "script",
        .what = "a script's JSON list of name, unit and value, or lines such as \"parse: 12.4 ms\"",
        .fits = fits,
        .read = read,
        .is_last_resort = true});

}  // namespace
}  // namespace harness::script_format
