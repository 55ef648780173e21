// Imports pytest-benchmark's JSON (--benchmark-json) as one launch. A quick benchmark may have 100,000 rounds, so they
// are merged into batches.
#include <fmt/format.h>

#include "harness/formats/convert.h"
#include "harness/formats/format.h"
#include "harness/formats/json_records.h"
#include "harness/formats/skipped_records.h"

namespace harness::pytest_benchmark_format {
namespace {

constexpr const char* lane = "python";

void read_benchmark(std::size_t number, const json& from, Launch& launch) {
  const std::string name = name_of(from, "fullname", fmt::format("record {}: ", number));
  const std::string error_prefix = at_record(number, name);
  const json& stats = member(from, "stats", error_prefix);
  std::vector<double> rounds;
  for (const json& round : stats.value("data", json::array())) rounds.push_back(number_of(round, error_prefix));
  if (rounds.empty()) rounds = {number_of(member(stats, "median", error_prefix), error_prefix)};
  const ForeignUnit unit = foreign_unit("s");
  launch.samples.push_back(foreign_sample(foreign_series(name, "time", unit, lane), in_batches(rounds), unit,
                                          error_prefix, stats.value("iterations", std::int64_t{1})));
  launch.benchmarks.push_back(name);
}

std::vector<Record> read(const Input& input) {
  Launch launch = foreign_launch(0, lane);
  SkippedRecords skipped;
  const json rest = parse_records(input.text, "benchmarks", [&](std::size_t number, json& benchmark) {
    skipped.attempt(fmt::format("record {}: ", number), [&] { read_benchmark(number, benchmark, launch); });
  });
  const json machine = rest.value("machine_info", json::object());
  const json processor = machine.value("cpu", json::object());
  Record record =
      import_record(input.path, processor.value("brand_raw", processor.value("brand", std::string("unknown machine"))));
  record.session.machine.details = machine.dump(-1, ' ', false, json::error_handler_t::replace);
  if (rest.contains("datetime") && rest["datetime"].is_string())
    record.session.started_ns = parse_time(rest["datetime"].get<std::string>()).value_or(0);
  skipped.tell(record, !launch.samples.empty());
  if (!launch.samples.empty()) record.launches.push_back(std::move(launch));
  return only(std::move(record));
}

IMPORT({"pytest-benchmark", "pytest-benchmark's JSON (--benchmark-json)",
        [](const Input& in) {
          return looks_like(in.text, '{', {"\"machine_info\""}) && in.text.find("\"benchmarks\"") != std::string::npos;
        },
        read});

}  // namespace
}  // namespace harness::pytest_benchmark_format
