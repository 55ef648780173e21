// github-action-benchmark's data.js (or the same object as JSON): every entry of its history becomes a session of one
// launch, with the commit it measured.
#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <functional>
#include <limits>
#include <map>
#include <set>
#include <sstream>

#include "harness/formats/aggregates.h"
#include "harness/formats/convert.h"
#include "harness/formats/format.h"
#include "harness/formats/json_records.h"
#include "harness/formats/skipped_records.h"

namespace harness::github_action_format {
namespace {

constexpr const char* lane = "native";

std::string string_or(const json& object, const char* key) {
  const auto found = object.find(key);
  return found != object.end() && found->is_string() ? found->get<std::string>() : "";
}

// What the two custom tools are called for; of all others the unit tells the direction.
Better better_by(const std::string& tool, const ForeignUnit& unit) {
  if (tool == "customSmallerIsBetter") return Better::less;
  if (tool == "customBiggerIsBetter") return Better::more;
  return unit.better;
}

constexpr std::string_view of_time = " - ns/op";
// "BenchmarkA - ns/op" is the time of BenchmarkA.
std::string plain_name(std::string name) {
  if (name.ends_with(of_time)) name.resize(name.size() - of_time.size());
  return name;
}

struct Row {
  std::string name, unit;
  double value = 0;
  std::int64_t iterations = 1;
};

// Google Benchmark's rows have "iterations: 5\ncpu: 1 ns\nthreads: 1".
std::int64_t iterations_in(const std::string& extra) {
  constexpr std::string_view label = "iterations: ";
  return extra.starts_with(label) ? std::atoll(extra.c_str() + label.size()) : 1;
}

// Go's line of several numbers is one row, "ns/op\t 112 B/op", and since version 1.20 of the action also a row for each
// number, called "BenchmarkA - B/op". Both come out as those of the second kind, with the time under the plain name.
class Rows {
 public:
  explicit Rows(const json& benches) {
    for (const json& bench : benches) {
      const std::string name = bench.is_object() ? string_or(bench, "name") : "";
      if (name.ends_with(of_time)) split_.insert(plain_name(name));
    }
  }

  std::vector<Row> of(const json& bench, const std::string& where) const {
    Row row{name_of(bench, "name", where), string_or(bench, "unit"), 0, iterations_in(string_or(bench, "extra"))};
    const std::size_t tab = row.unit.find('\t');
    if (tab != std::string::npos && split_.contains(row.name)) return {};
    const std::string place = where + "'" + row.name.substr(0, 60) + "': ";
    row.value = number_of(member(bench, "value", place), place);
    if (row.unit == "ns/op") row.name = plain_name(row.name);
    if (tab == std::string::npos) return {row};
    std::vector<Row> rows;
    std::istringstream further(row.unit.substr(tab));
    Row next;
    while (further >> next.value >> next.unit) rows.push_back({row.name + " - " + next.unit, next.unit, next.value});
    row.unit.resize(tab);
    rows.insert(rows.begin(), row);
    return rows;
  }

 private:
  std::set<std::string> split_;  // whose numbers have a row each
};

// A number has no name but its unit, and a direction that is its tool's: a history that goes on in another unit, or by
// another tool, is another series, which nothing before is compared with.
Sample sample_of(const Row& row, const std::string& tool, const std::string& where) {
  ForeignUnit unit = foreign_unit(row.unit);
  unit.better = better_by(tool, unit);
  const std::string metric = unit.kind == MetricKind::time ? "time" : unit.unit == "1" ? "value" : unit.unit;
  const std::string place = where + "'" + row.name.substr(0, 60) + "': ";
  Sample sample =
      foreign_sample(foreign_series(row.name, metric, unit, lane), {row.value}, unit, place, row.iterations);
  if (unit.better == Better::more) sample.series.version = 2;
  return sample;
}

using SampleIndex = std::map<std::pair<std::string, std::string>, std::size_t>;  // by benchmark and metric

void add_sample(Launch& launch, SampleIndex& index, Sample sample, const std::string& where) {
  const Series& series = sample.series;
  if (const auto [known, is_new] = index.try_emplace({series.benchmark, series.metric}, launch.samples.size());
      !is_new) {
    Sample* const same = &launch.samples[known->second];
    if (!(same->series == series))
      throw BadFormat(where + "'" + series.benchmark + "' appears twice, with different units");
    same->values.push_back(sample.values[0]);
    return;
  }
  if (launch.benchmarks.empty() || launch.benchmarks.back() != series.benchmark)
    launch.benchmarks.push_back(series.benchmark);
  launch.samples.push_back(std::move(sample));
}

// `full_name` sets apart benchmarks of several suites.
Record read_entry(const json& entry, const std::function<std::string(const std::string&)>& full_name,
                  const std::string& where) {
  if (!entry.is_object()) throw BadFormat(where + "expected a JSON object");
  const json& commit = member(entry, "commit", where);
  if (!commit.is_object()) throw BadFormat(where + "\"commit\" must be an object");
  const std::string id = name_of(commit, "id", where);
  const std::string tool = string_or(entry, "tool");
  Record record = import_record(short_commit(id), "unknown machine (github-action-benchmark)");
  Build& build = *record.session.head;
  build.commit = id;
  if (const auto time = parse_time(string_or(commit, "timestamp"))) build.commit_time_s = *time / 1'000'000'000;
  const std::string message = string_or(commit, "message");
  const auto author = commit.find("author");
  build.details = json{{"subject", message.substr(0, message.find('\n'))},
                       {"author", author != commit.end() && author->is_object() ? string_or(*author, "name") : ""},
                       {"url", string_or(commit, "url")}}
                      .dump();
  const double milliseconds = number_of(member(entry, "date", where), where + "\"date\": ");
  if (milliseconds < 0 || milliseconds > 7e12)
    throw BadFormat(where + "\"date\" is not a time in milliseconds since 1970");
  record.session.started_ns = std::int64_t(milliseconds) * 1'000'000;

  const json& benches = member(entry, "benches", where);
  if (!benches.is_array()) throw BadFormat(where + "\"benches\" must be an array");
  Launch launch = foreign_launch(0, lane);
  SkippedRecords left_out;
  const Rows rows(benches);
  SampleIndex index;
  for (const json& bench : benches) {
    left_out.attempt(where, [&] {
      for (Row& row : rows.of(bench, where)) {
        row.name = full_name(row.name);
        left_out.attempt(where, [&] { add_sample(launch, index, sample_of(row, tool, where), where); });
      }
    });
  }
  join_aggregates(launch);
  left_out.tell(record, !launch.samples.empty() || benches.empty());
  if (!launch.samples.empty()) record.launches.push_back(std::move(launch));
  return record;
}

// Which suite has a name for itself: the one that began first. A suite that joins later then renames nothing.
std::map<std::string, std::string> owners_of(const json& suites) {
  std::vector<std::pair<double, std::string>> by_age;
  for (const auto& [suite, entries] : suites.items()) {
    double first = std::numeric_limits<double>::infinity();
    if (!entries.is_array()) continue;
    for (const json& entry : entries) {
      if (entry.is_object() && entry.contains("date") && entry["date"].is_number())
        first = std::min(first, entry["date"].get<double>());
    }
    by_age.emplace_back(first, suite);
  }
  std::sort(by_age.begin(), by_age.end());
  std::map<std::string, std::string> owners;
  for (const auto& [first, suite] : by_age) {
    for (const json& entry : suites[suite]) {
      if (!entry.is_object() || !entry.contains("benches")) continue;
      for (const json& bench : entry["benches"]) {
        if (bench.is_object()) owners.try_emplace(plain_name(string_or(bench, "name")), suite);
      }
    }
  }
  return owners;
}

std::vector<Record> read(const Input& input) {
  std::string_view text = input.text;
  if (const std::size_t brace = text.find('{'); brace != std::string_view::npos) {
    const std::string_view before = text.substr(0, brace);
    if (before.find('=') != std::string_view::npos) text.remove_prefix(brace);
  }
  const std::size_t last = text.find_last_not_of("; \t\r\n");
  const json document = parse_json(text.substr(0, last + 1));
  const json& suites = member(document, "entries", "");
  if (!suites.is_object()) throw BadFormat("\"entries\" must be an object");
  const std::map<std::string, std::string> owners = owners_of(suites);
  const std::string address = string_or(document, "repoUrl");
  const std::string repository = address.empty() ? "" : address.substr(address.rfind('/') + 1) + ": ";
  std::vector<Record> records;
  SkippedRecords left_out;
  for (const auto& one : suites.items()) {
    const std::string& suite = one.key();
    if (!one.value().is_array()) throw BadFormat(at_record(1, suite) + "expected an array");
    const auto full_name = [&](const std::string& name) {
      const auto owner = owners.find(name);
      return owner == owners.end() || owner->second == suite ? name : suite + "/" + name;
    };
    std::size_t number = 0;
    for (const json& entry : one.value()) {
      const std::string where = at_record(++number, suite);
      left_out.attempt(where, [&] {
        records.push_back(read_entry(entry, full_name, where));
        records.back().session.details =
            json{{"source", repository + suite}}.dump(-1, ' ', false, json::error_handler_t::replace);
      });
    }
  }
  Record none;
  left_out.tell(records.empty() ? none : records.back(), !records.empty());
  return records;
}

IMPORT({"github-action-benchmark", "github-action-benchmark's data.js",
        [](const Input& in) {
          return in.text.substr(0, sniffed_bytes).find("window.BENCHMARK_DATA") != std::string::npos ||
                 looks_like(in.text, '{', {"\"entries\"", "\"benches\""});
        },
        read});

}  // namespace
}  // namespace harness::github_action_format
