// Imports nanobench's JSON template, which contains every measurement, or its default table, which contains only the
// median. A file is one launch. A title other than the default one becomes a prefix of the name.
#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <sstream>

#include "harness/formats/convert.h"
#include "harness/formats/decimals.h"
#include "harness/formats/format.h"
#include "harness/formats/json_records.h"
#include "harness/formats/means.h"
#include "harness/formats/repeated_names.h"
#include "harness/formats/skipped_records.h"
#include "harness/process/terminal_text.h"
#include "harness/support/trimmed.h"

namespace harness::nanobench_format {
namespace {

constexpr const char* lane = "native";

// `size` is the argument of complexityN(), or "" if that wasn't called, so that the name alone identifies a benchmark.
std::string full_name(const std::string& title, const std::string& name, const std::string& size) {
  return (title.empty() || title == "benchmark" ? name : title + "/" + name) + (size.empty() ? "" : "/N=" + size);
}

void add_time_sample(Launch& launch, const std::string& name, std::vector<double> values, const ForeignUnit& unit,
                     const std::string& error_prefix, std::int64_t iterations = 1) {
  launch.samples.push_back(
      foreign_sample(foreign_series(name, "time", unit, lane), std::move(values), unit, error_prefix, iterations));
  launch.benchmarks.push_back(name);
}

// Times are in seconds per iteration, and an iteration does `batch` operations.
void read_result(std::size_t number, const json& from, Launch& launch, RepeatedNames& names, bool as_mean) {
  const std::string title = from.value("title", std::string());
  const double size = from.contains("complexityN") ? number_of(from["complexityN"], at_record(number, "")) : -1;
  const std::string name = names.next(
      full_name(title, name_of(from, "name", fmt::format("record {}: ", number)), size < 0 ? "" : exact_text(size)));
  const std::string error_prefix = at_record(number, name);
  const double batch = from.contains("batch") ? number_of(from["batch"], error_prefix) : 1;
  if (batch <= 0) throw BadFormat(error_prefix + "\"batch\" must be above 0");
  std::vector<double> values;
  std::int64_t iterations = 1;
  double total_s = 0, operations = 0;
  for (const json& measurement : from.value("measurements", json::array())) {
    values.push_back(number_of(member(measurement, "elapsed", error_prefix), error_prefix) / batch);
    const double count = number_of(member(measurement, "iterations", error_prefix), error_prefix) * batch;
    iterations = std::int64_t(count);
    total_s += values.back() * count;
    operations += count;
  }
  if (as_mean && operations > 0) {
    values = {total_s / operations};
    iterations = std::int64_t(operations);
  }
  if (values.empty()) values = {number_of(member(from, "median(elapsed)", error_prefix), error_prefix) / batch};
  add_time_sample(launch, name, std::move(values), foreign_unit("s"), error_prefix, iterations);
}

std::vector<std::string> cells_of(const std::string& line) {
  std::vector<std::string> cells;
  std::istringstream parts(line);
  for (std::string cell; std::getline(parts, cell, '|');) cells.push_back(trimmed(cell, " \t\r"));
  return cells;
}

// Parses a name in the table. The name is enclosed in backquotes, and any backquotes inside it are doubled. A warning
// may follow, such as "(Unstable with ~5.0 iters. Increase `minEpochIterations` to e.g. 50)".
std::string name_in(const std::string& quoted_name) {
  std::string name;
  for (std::size_t at = 1; at < quoted_name.size(); ++at) {
    if (quoted_name[at] == '`' && (at + 1 == quoted_name.size() || quoted_name[++at] != '`')) return name;
    name += quoted_name[at];
  }
  return name;
}

// Parses rows such as "| 1.28 | 780,000,000.00 | 0.1% | 0.01 | `name`". The header row contains "ns/op", and ends with
// the title.
class Table {
 public:
  Table(Launch& launch, RepeatedNames& names) : launch_(launch), names_(names) {}

  void parse_line(std::size_t number, const std::string& line) {
    const std::size_t backquote = line.find('`');
    const std::vector<std::string> cells = cells_of(line.substr(0, backquote));
    if (!line.starts_with("|")) return;
    if (backquote == std::string::npos && parse_header(cells)) return;
    if (time_column_ == 0) return;  // an unrelated table
    if (backquote == std::string::npos && (time_column_ >= cells.size() || !is_number(cells[time_column_])))
      return;  // a divider
    if (backquote == line.rfind('`'))
      throw BadFormat(fmt::format("line {}: the row is cut off, or other output is in it", number));
    if (time_column_ >= cells.size()) throw BadFormat(fmt::format("line {}: the row has no time", number));
    const std::string size = size_column_ == 0 ? "" : without_commas(cells[size_column_]);
    const std::string name = names_.next(full_name(title_, name_in(line.substr(backquote)), size) + context_in(cells));
    const std::string digits = Decimals().with_point(cells[time_column_]);
    char* end = nullptr;
    const double value = std::strtod(digits.c_str(), &end);
    const std::string error_prefix = fmt::format("line {} ('{}'): ", number, name.substr(0, 60));
    if (digits.empty() || *end != 0) throw BadFormat(error_prefix + "the time is not a number");
    add_time_sample(launch_, name, {value}, unit_, error_prefix);
  }

 private:
  static std::string without_commas(std::string cell) {
    std::erase(cell, ',');
    return cell;
  }

  static bool is_number(const std::string& cell) { return !cell.empty() && cell[0] >= '0' && cell[0] <= '9'; }

  // Returns "/threads=4" for a column of Bench::context(): rows with a different context measure something else.
  std::string context_in(const std::vector<std::string>& cells) const {
    std::string text;
    for (std::size_t i = 1; i < time_column_; ++i) {
      if (i != size_column_ && header_[i] != "relative" && !cells[i].empty()) text += "/" + header_[i] + "=" + cells[i];
    }
    return text;
  }

  bool parse_header(const std::vector<std::string>& cells) {
    const auto size = std::find(cells.begin(), cells.end(), "complexityN");
    for (std::size_t i = 1; i < cells.size(); ++i) {
      const std::size_t slash = cells[i].find('/');
      const ForeignUnit unit = foreign_unit(cells[i].substr(0, slash));
      if (slash == std::string::npos || unit.kind != MetricKind::time) continue;
      time_column_ = i;
      unit_ = unit;
      title_ = cells.back();
      header_ = cells;
      size_column_ = size == cells.end() ? 0 : std::size_t(size - cells.begin());
      return true;
    }
    return false;
  }

  Launch& launch_;
  RepeatedNames& names_;
  std::size_t time_column_ = 0, size_column_ = 0;  // the columns of the time and of complexityN; 0 if absent
  ForeignUnit unit_;
  std::string title_;
  std::vector<std::string> header_;
};

std::vector<Record> read_results(const Input& input, bool as_means) {
  Record record = import_record(input.path, "unknown machine (nanobench)");
  Launch launch = foreign_launch(0, lane);
  SkippedRecords skipped;
  RepeatedNames names;
  if (looks_like(input.text, '{', {})) {
    parse_records(input.text, "results", [&](std::size_t number, json& result) {
      skipped.attempt(fmt::format("record {}: ", number),
                      [&] { read_result(number, result, launch, names, as_means); });
    });
  } else {
    Table table(launch, names);
    std::istringstream lines(final_text(input.text));
    std::size_t number = 0;
    for (std::string line; std::getline(lines, line);)
      skipped.attempt(fmt::format("line {}: ", ++number), [&] { table.parse_line(number, line); });
  }
  record.findings = std::move(names.findings);
  skipped.tell(record, !launch.samples.empty());
  if (!launch.samples.empty()) record.launches.push_back(std::move(launch));
  return only(std::move(record));
}

IMPORT({"nanobench", "nanobench's JSON, or the table that it prints",
        [](const Input& in) {
          return looks_like(in.text, '{', {"\"results\"", "\"median(elapsed)\""}) ||
                 (looks_like(final_text(std::string_view(in.text).substr(0, sniffed_bytes)), '|', {"/s |", "err%"}));
        },
        [](const Input& in) { return read_results(in, false); }});

}  // namespace
}  // namespace harness::nanobench_format

std::vector<harness::Record> harness::read_nanobench_means(const Input& input) {
  return nanobench_format::read_results(input, true);
}
