// Imports nanobench's JSON template, which contains every measurement, or its default table or CSV template, which
// contain only the median. A file is one launch. A title other than the default one becomes a prefix of the name.
#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <regex>
#include <set>
#include <sstream>

#include "harness/formats/convert.h"
#include "harness/formats/decimals.h"
#include "harness/formats/format.h"
#include "harness/formats/json_records.h"
#include "harness/formats/means.h"
#include "harness/formats/repeated_names.h"
#include "harness/formats/skipped_records.h"
#include "harness/formats/unreadable_rows.h"
#include "harness/process/errors/terminal_text.h"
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
  Launch launch = foreign_launch(0, lane);
  RepeatedNames names = {};
  std::vector<std::string> unreadable = {};

  void parse_line(std::size_t number, const std::string& line) {
    const std::size_t backquote = line.find('`');
    const std::vector<std::string> cells = cells_of(line.substr(0, backquote));
    if (!line.starts_with("|")) return;
    if (backquote == std::string::npos && parse_header(cells)) return;
    if (first_column_ == 0) return;  // an unrelated table
    if (backquote == std::string::npos && (first_column_ >= cells.size() || !is_number(cells[first_column_])))
      return;  // a divider
    if (backquote == line.rfind('`'))
      throw BadFormat(fmt::format("line {}: the row is cut off, or other output is in it", number));
    if (first_column_ >= cells.size()) throw BadFormat(fmt::format("line {}: the row has no time", number));
    const std::string size = size_column_ == 0 ? "" : without_commas(cells[size_column_]);
    const std::string name = names.next(full_name(title_, name_in(line.substr(backquote)), size) + context_in(cells));
    const std::string error_prefix = fmt::format("line {} ('{}'): ", number, name.substr(0, 60));
    // Both columns have two decimals, so a time such as 0.01 would hide a change that the rate shows.
    constexpr double min_exact_time = 1, min_exact_rate = 100;
    const std::optional<double> time = number_in(cells, time_column_);
    const double rate = time >= min_exact_time ? 0 : number_in(cells, rate_column_).value_or(0);
    if (rate > (time ? min_exact_rate : 0))
      return add_time_sample(launch, name, {1 / rate}, foreign_unit("s"), error_prefix);
    if (time) return add_time_sample(launch, name, {*time}, unit_, error_prefix);
    unreadable.push_back(name);
    throw BadFormat(error_prefix + "the time is not a number");
  }

 private:
  static std::string without_commas(std::string cell) {
    std::erase(cell, ',');
    return cell;
  }

  static bool is_number(const std::string& cell) { return !cell.empty() && cell[0] >= '0' && cell[0] <= '9'; }

  static std::optional<double> number_in(const std::vector<std::string>& cells, std::size_t column) {
    if (column == 0 || column >= cells.size()) return std::nullopt;
    const std::string digits = Decimals().with_point(cells[column]);
    char* end = nullptr;
    const double value = std::strtod(digits.c_str(), &end);
    return digits.empty() || *end != 0 ? std::nullopt : std::optional(value);
  }

  // Returns "/threads=4" for a column of Bench::context(): rows with a different context measure something else.
  std::string context_in(const std::vector<std::string>& cells) const {
    std::string text;
    for (std::size_t i = 1; i < first_column_; ++i) {
      const bool is_result = header_[i] == "relative" || header_[i] == "95% CI";
      if (i != size_column_ && !is_result && !cells[i].empty()) text += "/" + header_[i] + "=" + cells[i];
    }
    return text;
  }

  // The program may hide any column.
  bool parse_header(const std::vector<std::string>& cells) {
    const auto column = [&](const auto& matches) {
      const auto found = std::find_if(cells.begin(), cells.end(), matches);
      return found == cells.end() ? 0 : std::size_t(found - cells.begin());
    };
    const auto unit_of = [](const std::string& cell) { return foreign_unit(cell.substr(0, cell.find('/'))); };
    const auto is_time = [&](const std::string& cell) {
      return cell.find('/') != std::string::npos && unit_of(cell).kind == MetricKind::time;
    };
    const std::size_t time = column(is_time), error = column([](const std::string&cell) { return cell == "err%"; });
    if (time == 0 && error == 0) return false;
    time_column_ = time;
    rate_column_ = column(
        [&](const std::string& cell) { return &cell != &cells.back() && cell.ends_with("/s") && !is_time(cell); });
    first_column_ = time != 0 ? time : rate_column_ != 0 ? rate_column_ : error;
    size_column_ = column([](const std::string& cell) { return cell == "complexityN"; });
    unit_ = unit_of(cells[time]);
    title_ = cells.back();
    header_ = cells;
    return true;
  }

  // A column that is absent has the index 0. The first column is the first one with a measurement.
  std::size_t time_column_ = 0, rate_column_ = 0, first_column_ = 0, size_column_ = 0;
  ForeignUnit unit_;
  std::string title_;
  std::vector<std::string> header_;
};

// Parses a row such as "title";"name";"op";1;2.5e-09;... The numbers are the batch and the seconds per iteration.
void read_csv_row(const std::string& line, Launch& launch, RepeatedNames& names) {
  static const std::regex row(R"re("(.*)";"(.*)";"[^"]*";([0-9][^;]*);([0-9][^;]*);.*)re");
  constexpr std::size_t max_row_bytes = 12'000;  // std::regex recurses over every character.
  std::smatch found;
  if (!line.starts_with('"') || line.size() > max_row_bytes || !std::regex_match(line, found, row)) return;
  const std::string name = names.next(full_name(found[1], found[2], ""));
  const double seconds = std::atof(found[4].str().c_str()) / std::atof(found[3].str().c_str());
  add_time_sample(launch, name, {seconds}, foreign_unit("s"), fmt::format("'{}': ", name.substr(0, 60)));
}

// Returns the JSON templates among other output. The template begins and ends with a brace at the start of a line.
std::vector<std::string> json_documents_in(const std::string& text) {
  std::vector<std::string> documents;
  for (std::size_t begin = text.find("{\n    \"results\""); begin != std::string::npos;
       begin = text.find("{\n    \"results\"", begin + 1)) {
    const std::size_t end = text.find("\n}", begin);
    documents.push_back(text.substr(begin, end == std::string::npos ? end : end + 2 - begin));
  }
  if (!documents.empty()) return documents;
  // A program may have a template of its own with the same keys.
  const std::size_t begin = text.starts_with('{') ? 0 : text.find("\n{"), end = text.rfind('}');
  if (begin < end && end != std::string::npos && text.find("\"median(elapsed)\"", begin) != std::string::npos)
    return {text.substr(begin, end + 1 - begin)};
  if (looks_like(text, '{', {})) return {text};
  return {};
}

struct Results {
  Launch launch = foreign_launch(0, lane);
  SkippedRecords skipped = {};
  std::vector<Finding> findings = {};
  std::vector<std::string> unreadable = {};
};

// A program may print some benchmarks in several formats, and others in only one. The most exact format counts.
Results parse_output(const std::string& text, bool as_means) {
  Results results;
  RepeatedNames json_names, csv_names;
  for (const std::string& document : json_documents_in(text)) {
    parse_records(document, "results", [&](std::size_t number, json& result) {
      results.skipped.attempt(fmt::format("record {}: ", number),
                              [&] { read_result(number, result, results.launch, json_names, as_means); });
    });
  }
  Table table;
  Launch csv;
  std::istringstream lines(final_text(text));
  std::size_t number = 0;
  for (std::string line; std::getline(lines, line);) {
    results.skipped.attempt(fmt::format("line {}: ", ++number), [&] {
      table.parse_line(number, line);
      read_csv_row(line, csv, csv_names);
    });
  }
  results.findings = results.launch.samples.empty() ? table.names.findings : json_names.findings;
  std::set<std::string> known(results.launch.benchmarks.begin(), results.launch.benchmarks.end());
  for (Launch* other : {&table.launch, &csv}) {
    for (Sample& sample : other->samples) {
      if (!known.insert(sample.series.benchmark).second) continue;
      results.launch.benchmarks.push_back(sample.series.benchmark);
      results.launch.samples.push_back(std::move(sample));
    }
  }
  std::ranges::copy_if(table.unreadable, std::back_inserter(results.unreadable),
                       [&](const std::string& name) { return !known.contains(name); });
  return results;
}

std::vector<Record> read_results(const Input& input, bool as_means) {
  Record record = import_record(input.path, "unknown machine (nanobench)");
  Results results = parse_output(input.text, as_means);
  record.findings = std::move(results.findings);
  results.skipped.tell(record, !results.launch.samples.empty());
  if (!results.launch.samples.empty()) record.launches.push_back(std::move(results.launch));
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

std::vector<std::string> harness::unreadable_nanobench_rows(const std::string& output) {
  return nanobench_format::parse_output(output, false).unreadable;
}
