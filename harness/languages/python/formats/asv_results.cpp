// Reads the results that asv has stored: its folder `results`, the folder of one machine, or one file. Each file is a
// session of one commit, and its environment is the configuration.
#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "harness/formats/convert.h"
#include "harness/formats/format.h"
#include "harness/formats/json_records.h"
#include "harness/formats/skipped_records.h"
#include "harness/process/protocol/gbench_json.h"
#include "harness/support/hash_text.h"
#include "harness/support/whole_file.h"

namespace harness::asv_format {
namespace {

namespace fs = std::filesystem;

constexpr const char* lane = "python";
constexpr const char *benchmarks_file = "benchmarks.json", *machine_file = "machine.json";

// Python writes NaN for a skipped benchmark.
json parse(const std::string& text) { return parse_json(without_bare_numbers(text)); }

std::string string_in(const json& object, const char* key) {
  return object.contains(key) && object[key].is_string() ? object[key].get<std::string>() : "";
}

// Returns the names that asv gives to each combination of parameters, in the order of its results.
std::vector<std::string> names_of(const std::string& benchmark, const json& parameters) {
  if (!parameters.is_array() || parameters.empty()) return {benchmark};
  constexpr std::size_t max_combinations = 100'000;
  std::vector<std::string> names = {benchmark + "("};
  for (const json& values : parameters) {
    if (names.size() * values.size() > max_combinations) throw BadFormat(benchmark + " has too many parameters");
    std::vector<std::string> longer;
    for (const std::string& name : names) {
      for (const json& value : values)
        longer.push_back(name + (value.is_string() ? value.get<std::string>() : value.dump()) + ", ");
    }
    names = std::move(longer);
  }
  for (std::string& name : names) name.replace(name.size() - 2, 2, ")");
  return names;
}

// Without benchmarks.json, the prefix of the function's name gives the unit.
ForeignUnit unit_of(const std::string& benchmark, const json& declarations) {
  std::string unit = declarations.contains(benchmark) ? string_in(declarations[benchmark], "unit") : "";
  const std::string function = benchmark.substr(benchmark.rfind('.') + 1);
  if (unit.empty() && function.starts_with("time")) unit = "seconds";
  if (unit.empty() && (function.starts_with("mem_") || function.starts_with("peakmem_"))) unit = "bytes";
  return foreign_unit(unit == "bytes" ? "B" : unit.empty() || unit == "unit" ? "1" : unit);
}

// Version 2 of the format has a list of columns. Version 1 has an object, or only the value.
json columns_of(const json& result, const json& document) {
  if (result.is_object()) return result;
  if (!result.is_array()) return {{"result", result}};
  json columns = json::object();
  const json& names = member(document, "result_columns", "");
  for (std::size_t i = 0; i < std::min(result.size(), names.size()); ++i)
    columns[names[i].get<std::string>()] = result[i];
  return columns;
}

void add_benchmark(const std::string& benchmark, const json& columns, const ForeignUnit& unit, Launch& launch) {
  json values = columns.value("result", json());
  if (!values.is_array()) values = json::array({values});
  const std::vector<std::string> names = names_of(benchmark, columns.value("params", json()));
  for (std::size_t i = 0; i < std::min(names.size(), values.size()); ++i) {
    if (!values[i].is_number()) continue;  // It failed, or was skipped.
    Series series = foreign_series(names[i], unit.kind == MetricKind::time ? "time" : "value", unit, lane);
    // asv doesn't compare the results of an edited benchmark with earlier ones.
    if (const std::string version = string_in(columns, "version"); !version.empty())
      series.version = 1 + std::stol(hash_text(version).substr(0, 6), nullptr, 16);
    launch.samples.push_back(foreign_sample(std::move(series), {values[i].get<double>()}, unit, names[i] + ": "));
    launch.benchmarks.push_back(names[i]);
  }
}

std::int64_t milliseconds_in(const json& object, const char* key) {
  constexpr double latest = 7e12;
  const double value = object.contains(key) && object[key].is_number() ? object[key].get<double>() : 0;
  return value > 0 && value < latest ? std::int64_t(value) : 0;
}

Record read_file(const std::string& text, const json& declarations) {
  const json document = parse(text);
  const std::string commit = name_of(document, "commit_hash", "");
  const std::string machine = string_in(document.value("params", json::object()), "machine");
  Record record = import_record(short_commit(commit), machine.empty() ? "unknown machine (asv)" : machine);
  record.session.head->commit = commit;
  record.session.details = json{{"configuration", string_in(document, "env_name")}}.dump();
  const std::int64_t committed_ms = milliseconds_in(document, "date");
  if (committed_ms > 0) record.session.head->commit_time_s = committed_ms / 1000;
  std::int64_t started_ms = committed_ms;
  Launch launch = foreign_launch(0, lane);
  SkippedRecords left_out;
  const json& results = member(document, "results", "");
  if (!results.is_object()) throw BadFormat("\"results\" must be an object");
  for (const auto& result : results.items()) {
    left_out.attempt(result.key() + ": ", [&] {
      const json columns = columns_of(result.value(), document);
      started_ms = std::max(started_ms, milliseconds_in(columns, "started_at"));
      add_benchmark(result.key(), columns, unit_of(result.key(), declarations), launch);
    });
  }
  record.session.started_ns = started_ms * 1'000'000;
  left_out.tell(record, true);
  if (!launch.samples.empty()) record.launches.push_back(std::move(launch));
  return record;
}

std::vector<Record> read(const Input& input) {
  const fs::path path = fs::weakly_canonical(fs::absolute(input.path));
  json declarations = json::object();
  for (const fs::path& folder : {path, path.parent_path(), path.parent_path().parent_path()}) {
    if (const auto text = whole_file(folder / benchmarks_file); text && declarations.empty())
      declarations = parse(*text);
  }
  if (!fs::is_directory(path)) return only(read_file(input.text, declarations));
  std::vector<Record> records;
  SkippedRecords left_out;
  for (const fs::path& file : fs::recursive_directory_iterator(path, fs::directory_options::skip_permission_denied)) {
    if (file.extension() != ".json" || file.filename() == benchmarks_file || file.filename() == machine_file) continue;
    try {
      Record record = read_file(whole_file(file).value_or(""), declarations);
      if (!record.launches.empty()) records.push_back(std::move(record));
    } catch (const BadFormat& error) {
      left_out.add(fmt::format("{}: {}", file.lexically_relative(path).string(), error.what()));
    } catch (const json::exception& error) {
      left_out.add(fmt::format("{}: {}", file.lexically_relative(path).string(), error.what()));
    }
  }
  std::ranges::sort(records, {},
                    [](const Record& record) { return std::pair(record.session.started_ns, record.session.details); });
  Record none;
  left_out.tell(records.empty() ? none : records.back(), !records.empty());
  return records;
}

bool fits(const Input& input) {
  if (!input.text.empty())
    return looks_like(input.text, '{', {}) && input.text.find("\"commit_hash\"") != std::string::npos &&
           input.text.find("\"requirements\"") != std::string::npos;
  std::error_code ignored;
  return fs::exists(fs::path(input.path) / benchmarks_file, ignored) ||
         fs::exists(fs::path(input.path) / machine_file, ignored);
}

IMPORT({"asv", "asv: its folder of results, or one file of it", fits, read});

}  // namespace
}  // namespace harness::asv_format
