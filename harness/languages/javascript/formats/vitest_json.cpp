// Imports the file of `vitest bench --outputJson`, or `--reporter=json` since Vitest 5. Its times are in milliseconds,
// and names are those that the adapter gives the same benchmarks.
#include "harness/formats/convert.h"
#include "harness/formats/format.h"
#include "harness/formats/json_records.h"
#include "harness/formats/repeated_names.h"
#include "harness/formats/skipped_records.h"

namespace harness::vitest_format {
namespace {

constexpr const char* lane = "node";

// The file only has samples with `includeSamples`, and old versions don't write a median.
std::vector<double> times_of(const json& benchmark, const std::string& where) {
  std::vector<double> samples;
  for (const json& sample : benchmark.value("samples", json::array())) samples.push_back(number_of(sample, where));
  std::erase(samples, 0.0);  // A call may be shorter than a tick of the clock.
  if (!samples.empty()) return in_batches(samples);
  const char* const median = benchmark.contains("p50") ? "p50" : "median";
  const bool has_median = benchmark.contains(median) && benchmark[median].is_number() && benchmark[median] > 0;
  return {number_of(member(benchmark, has_median ? median : "mean", where), where)};
}

struct GroupedBenchmark {
  const json *group, *benchmark;
};

// Vitest 5 has its benchmarks inside of tests, and their statistics under "latency".
std::vector<GroupedBenchmark> benchmarks_in(const json& document) {
  std::vector<GroupedBenchmark> tasks;
  const bool is_report = document.contains("testResults");
  for (const json& file : member(document, is_report ? "testResults" : "files", "")) {
    for (const json& group : member(file, is_report ? "assertionResults" : "groups", "")) {
      if (is_report && !group.contains("benchmarks")) continue;
      for (const json& benchmark : member(group, "benchmarks", "")) {
        if (!is_report) {
          tasks.push_back({&group, &benchmark});
          continue;
        }
        for (const json& task : member(benchmark, "tasks", "")) tasks.push_back({&group, &task});
      }
    }
  }
  return tasks;
}

std::vector<Record> read(const Input& input) {
  const json document = parse_json(input.text);
  Record record = import_record(input.path, "unknown machine (Vitest)");
  Launch launch = foreign_launch(0, lane);
  const ForeignUnit unit = foreign_unit("ms");
  SkippedRecords left_out;
  RepeatedNames names;
  std::size_t number = 0;
  for (const GroupedBenchmark& task : benchmarks_in(document)) {
    const std::string position = "record " + std::to_string(++number) + ": ";
    left_out.attempt(position, [&] {
      const json& benchmark = *task.benchmark;
      const std::string name =
          names.next(name_of(*task.group, "fullName", position) + " > " + name_of(benchmark, "name", position));
      const std::string where = at_record(number, name);
      const std::vector<double> times = times_of(benchmark.value("latency", benchmark), where);
      launch.samples.push_back(foreign_sample(foreign_series(name, "time", unit, lane), times, unit, where));
      launch.benchmarks.push_back(name);
    });
  }
  record.findings = std::move(names.findings);
  left_out.tell(record, !launch.samples.empty());
  if (!launch.samples.empty()) record.launches.push_back(std::move(launch));
  return only(std::move(record));
}

IMPORT({"vitest", "Vitest's JSON (--outputJson)",
        [](const Input& in) {
          return looks_like(in.text, '{', {"\"files\"", "\"groups\""}) ||
                 looks_like(in.text, '{', {"\"testResults\"", "\"assertionResults\""});
        },
        read});

}  // namespace
}  // namespace harness::vitest_format
