// hyperfine's --export-json: every run of a command is a process, and so a launch.
#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <optional>
#include <set>

#include "harness/formats/convert.h"
#include "harness/formats/format.h"
#include "harness/formats/json_records.h"
#include "harness/formats/skipped_records.h"
#include "harness/model/notices.h"
#include "harness/support/secrets.h"

namespace harness::hyperfine_format {
namespace {

// Exit codes from here on are those of timeout, of the shell, and of signals: no program means them as an answer.
constexpr int first_of_others = 124;

// Whether the value stands in the text as a word: -j1 has 1, test12 has not.
bool says(const std::string& text, const std::string& value) {
  const auto kind = [](char c) { return c >= '0' && c <= '9' ? 1 : (c | 32) >= 'a' && (c | 32) <= 'z' ? 2 : 0; };
  const auto joined = [&](char left, char right) { return kind(left) != 0 && kind(left) == kind(right); };
  for (std::size_t at = text.find(value); at != std::string::npos; at = text.find(value, at + 1)) {
    const std::size_t end = at + value.size();
    if ((at == 0 || !joined(text[at - 1], value.front())) && (end == text.size() || !joined(value.back(), text[end])))
      return true;
  }
  return false;
}

// A command called by --command-name does not say its parameters, and would be one benchmark for all of them.
std::string full_name(std::string name, const json& result) {
  const json parameters = result.value("parameters", json::object());
  if (!parameters.is_object()) return name;
  const std::string command = name;
  for (const auto& [key, value] : parameters.items()) {
    const std::string text = value.is_string() ? value.get<std::string>() : value.dump();
    if (!text.empty() && !says(command, text)) name += "/" + key + "=" + text;
  }
  return name;
}

// How each run ended. All with one code is an answer, as 1 is diff's: hyperfine was told to take it.
struct Endings {
  std::vector<std::optional<int>> codes;  // nothing: a signal ended it
  int answer = 0;

  std::string failure_of(std::size_t run) const {
    if (run >= codes.size() || codes[run] == 0 || (answer != 0 && codes[run] == answer)) return "";
    return codes[run] ? fmt::format("exit code {}", *codes[run]) : "a signal";
  }
};

Endings endings_of(const json& result, std::size_t runs) {
  Endings endings;
  const json codes = result.value("exit_codes", json::array());
  if (!codes.is_array()) return endings;
  for (const json& code : codes)
    endings.codes.push_back(code.is_number() ? std::optional(code.get<int>()) : std::nullopt);
  const auto& all = endings.codes;
  if (all.size() != runs || !all[0] || *all[0] <= 0 || *all[0] >= first_of_others) return endings;
  if (std::equal(all.begin() + 1, all.end(), all.begin())) endings.answer = *all[0];
  return endings;
}

// The times of all runs; of a file without them, the one value that stands for them.
json times_of(const json& result, const std::string& name, const std::string& where, std::vector<Finding>& findings) {
  if (const auto times = result.find("times"); times != result.end() && times->is_array() && !times->empty())
    return *times;
  for (const char* key : {"median", "mean"}) {
    if (!result.contains(key) || !result[key].is_number()) continue;
    findings.push_back(notices::only_an_average(name, key));
    return json::array({result[key]});
  }
  throw BadFormat(where + "\"times\" is empty");
}

void read_result(std::size_t number, const json& result, Record& record) {
  const std::string name = masked(full_name(name_of(result, "command", fmt::format("record {}: ", number)), result));
  const std::string where = at_record(number, name);
  std::vector<Finding> findings;
  const json times = times_of(result, name, where, findings);
  const json memory = result.value("memory_usage_byte", json::array());
  const Endings endings = endings_of(result, times.size());
  const Series series = foreign_series(name, "time", foreign_unit("s"), "process");
  std::vector<Launch> launches;
  std::size_t unmeasured = 0;
  for (std::size_t i = 0; i < times.size(); ++i) {
    const std::string place = where + fmt::format("run {}: ", i + 1);
    const double seconds = number_of(times[i], place);
    Launch launch = foreign_launch(std::int64_t(i), "process");
    launch.benchmarks = {name};
    launch.elapsed_ns = std::llround(std::min(std::max(0.0, seconds), 1e9) * 1e9);
    if (memory.is_array() && i < memory.size() && memory[i].is_number())
      launch.peak_rss_bytes = memory[i].get<std::int64_t>();
    launch.failure = endings.failure_of(i);
    if (i < endings.codes.size()) launch.exit = endings.codes[i].value_or(0);
    if (launch.failure.empty() && seconds <= 0) {  // the time of a shell, which hyperfine subtracts, was longer
      ++unmeasured;
      continue;
    }
    if (launch.failure.empty()) launch.samples = {foreign_sample(series, {seconds}, foreign_unit("s"), place)};
    launches.push_back(std::move(launch));
  }
  if (launches.empty()) throw BadFormat(where + "every time is 0; measure again with hyperfine --shell=none");
  if (unmeasured > 0) findings.push_back(notices::runs_without_time(name, unmeasured, times.size()));
  if (endings.answer != 0) findings.push_back(notices::ignored_exit_code(name, endings.answer));
  std::move(launches.begin(), launches.end(), std::back_inserter(record.launches));
  std::move(findings.begin(), findings.end(), std::back_inserter(record.findings));
}

// hyperfine 2 has an object for each run, and the command's name apart from the command. This converts that.
void convert_from_schema_2(json& result, std::set<std::string>& other_metrics) {
  if (!result.contains("measurements") || !result["measurements"].is_array()) return;
  const auto value_of = [](const json& run, const char* key) {
    return run.contains(key) && run[key].contains("value") ? run[key]["value"] : json();
  };
  json times = json::array(), memory = json::array(), codes = json::array();
  for (const json& run : result["measurements"]) {
    for (const auto& [key, value] : run.items()) {
      if (value.contains("value") && !key.starts_with("time_") && key != "memory_peak_resident")
        other_metrics.insert(key);
    }
    times.push_back(value_of(run, "time_wall_clock"));
    memory.push_back(value_of(run, "memory_peak_resident"));
    codes.push_back(run.contains("exit_code") ? run["exit_code"] : json(0));
  }
  json parameters = result.value("parameters", json::object());
  for (json& parameter : parameters) {
    if (parameter.contains("value")) parameter = json(parameter["value"]);
  }
  if (result.contains("name")) result["command"] = result["name"];
  result.update({{"times", times}, {"memory_usage_byte", memory}, {"exit_codes", codes}, {"parameters", parameters}});
}

std::vector<Record> read(const Input& input) {
  Record record = import_record(input.path, "unknown machine (hyperfine)");
  SkippedRecords left_out;
  std::set<std::string> other_metrics;
  const json rest = parse_records(input.text, "results", [&](std::size_t number, json& result) {
    left_out.attempt(fmt::format("record {}: ", number), [&] {
      convert_from_schema_2(result, other_metrics);
      read_result(number, result, record);
    });
  });
  left_out.tell(record, !record.launches.empty());
  if (const json primary = rest.value("primary_metric", json()); primary.is_string() && primary != "time_wall_clock")
    other_metrics.insert(primary.get<std::string>());
  for (const std::string& metric : other_metrics)
    record.findings.push_back(notices::not_imported("", metric.substr(0, 60) + "; only the wall time is compared"));
  if (const json metadata = rest.value("metadata", json());
      metadata.contains("start_time") && metadata["start_time"].is_string())
    record.session.started_ns = parse_time(metadata["start_time"]).value_or(0);
  return only(std::move(record));
}

IMPORT({"hyperfine", "hyperfine --export-json",
        [](const Input& in) {
          return looks_like(in.text, '{', {"\"results\"", "\"command\""});
        },
        read});

}  // namespace
}  // namespace harness::hyperfine_format
