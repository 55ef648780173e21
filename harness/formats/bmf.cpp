// Bencher Metric Format: {"benchmark": {"measure": {"value", "lower_value", "upper_value"}}}. Read as one launch of one
// value each; written as medians over launches with their 95 % interval. In version 1 of the format, a benchmark has a
// list of {"parameters", "measures"} instead. A project at Bencher only accepts its own version.
#include <fmt/format.h>

#include <cmath>
#include <map>

#include "harness/formats/aggregates.h"
#include "harness/formats/convert.h"
#include "harness/formats/format.h"
#include "harness/formats/json_records.h"
#include "harness/formats/skipped_records.h"
#include "harness/model/notices.h"
#include "harness/model/platforms.h"
#include "harness/process/scripts/bencher_format.h"
#include "harness/stats/summary.h"
#include "harness/text/file_text.h"
#include "harness/text/printable_text.h"

namespace harness::bmf_format {
namespace {

constexpr const char* lane = "native";
constexpr double coverage = 0.95;

// One benchmark, with the metric that a measure of Bencher's is here. The first measure is primary, or latency.
std::vector<Sample> read_benchmark(const std::string& name, const json& measures_of, const std::string& where,
                                   std::size_t& bounded, SkippedRecords& left_out) {
  if (name.empty() || !measures_of.is_object())
    throw BadFormat(where + "expected a benchmark name with an object of measures");
  std::vector<Sample> samples;
  std::map<std::string, std::string> measured;  // by which measure
  for (const auto& one : measures_of.items()) {
    const std::string& measure = one.key();
    const std::string place = where + measure.substr(0, 60) + ": ";
    left_out.attempt(place, [&] {
      ForeignUnit unit = foreign_unit("1");
      std::string metric_name = measure;
      if (const BencherMeasure* const known = find_bencher_measure(measure)) {
        unit = foreign_unit(known->unit);
        metric_name = known->metric;
      }
      if (const auto other = measured.find(metric_name); other != measured.end())
        throw BadFormat(fmt::format("{}it has the same metric as \"{}\"; remove one of them", place, other->second));
      const double value = number_of(member(one.value(), "value", place), place);
      Series series = foreign_series(name, metric_name, unit, lane);
      if (metric_name == "memory") series.version = 2;  // stores have a first one, in bytes, which Bencher never said
      samples.push_back(foreign_sample(std::move(series), {value}, unit, place));
      measured.emplace(metric_name, measure);
      bounded += one.value().contains("lower_value") || one.value().contains("upper_value");
    });
  }
  const bool timed = measured.contains("time");
  for (Sample& sample : samples)
    sample.series.primary = timed ? sample.series.metric == "time" : &sample == &samples[0];
  return samples;
}

std::vector<Record> read(const Input& input) {
  const json document = without_bencher_parameters(parse_json(input.text));
  if (!document.is_object()) throw BadFormat("line 1: expected a JSON object with one member per benchmark");
  Record record = import_record(input.path, "unknown machine (Bencher Metric Format)");
  Launch launch = foreign_launch(0, lane);
  std::size_t number = 0, bounded = 0;
  SkippedRecords left_out;
  for (const auto& one : document.items()) {
    const std::string where = at_record(++number, one.key());
    left_out.attempt(where, [&] {
      std::vector<Sample> samples = read_benchmark(one.key(), one.value(), where, bounded, left_out);
      if (samples.empty()) return;
      std::move(samples.begin(), samples.end(), std::back_inserter(launch.samples));
      launch.benchmarks.push_back(one.key());
    });
  }
  join_aggregates(launch);
  left_out.tell(record, !launch.samples.empty());
  if (!launch.samples.empty()) record.launches.push_back(std::move(launch));
  if (bounded > 0) record.findings.push_back(notices::bounds_left_out("", bounded));
  return only(std::move(record));
}

std::string measure_name(const Series& series) {
  for (const BencherMeasure& known : bencher_measures) {
    if (series.metric == known.metric) return known.name;
  }
  return series.metric;
}

// Without what scaling leaves in the last digit: 118.05420000000001.
double rounded(double value) { return std::stod(fmt::format("{:.15g}", value)); }

// Of a session with two sides it is head that is reported, and only launches that count. What lane and impl set apart
// stands behind the name.
json measures_of(const std::vector<Record>& records) {
  const FileTextScope for_file;
  struct Values {
    Series series;
    std::vector<double> per_launch;
  };
  std::map<std::pair<std::string, std::string>, Values> found;
  for (const Record& record : records) {
    for (const Launch& launch : record.launches) {
      if (launch.side == Side::base || !launch.failure.empty()) continue;
      for (const Sample& sample : launch.samples) {
        const Series& s = sample.series;
        if (s.metric == "time" && !s.primary) continue;  // the other clock
        const std::string name =
            s.benchmark + (s.lane == native_platform ? "" : " " + s.lane) + (s.impl == own_impl ? "" : " " + s.impl);
        Values& values = found[{visible(name), measure_name(s)}];
        values.series = s;
        values.per_launch.push_back(stats::median(sample.values));
      }
    }
  }
  json out = json::object();
  for (const auto& [key, values] : found) {
    const double scale = key.second == "latency" ? 1e9 : 1;
    const double median = stats::median(values.per_launch);
    if (!std::isfinite(median)) continue;
    json& metric = out[key.first][key.second];
    metric["value"] = rounded(median * scale);
    if (const auto interval = stats::median_interval(values.per_launch, coverage)) {
      metric["lower_value"] = rounded(interval->lo * scale);
      metric["upper_value"] = rounded(interval->hi * scale);
    }
  }
  return out;
}

std::string write(const std::vector<Record>& records) { return exported_json(measures_of(records)); }

std::string write_version_1(const std::vector<Record>& records) {
  json document = measures_of(records);
  for (json& benchmark : document) benchmark = json::array({json{{"measures", benchmark}}});
  return exported_json(document);
}

bool fits(const Input& in) {
  const bool has_values = looks_like(in.text, '{', {"\"value\""}) || looks_like(in.text, '{', {"\"measures\""});
  if (!has_values || looks_like(in.text, '{', {"\"measurements\""}) || looks_like(in.text, '{', {"\"benches\""}) ||
      looks_like(in.text, '{', {"\"sessions\""}) || looks_like(in.text, '{', {"\"launches\""}))
    return false;
  const bool has_named_values = looks_like(in.text, '{', {"\"name\"", "\"unit\""});
  return !has_named_values && !looks_like(in.text, '{', {"\"reason\""});
}

IMPORT({"bmf", "Bencher Metric Format", fits, read});
EXPORT({"bmf", "Bencher Metric Format: medians with 95 % intervals", write});
const ExportRegistration version_1({"bmf1", "the same in version 1 of that format, which new Bencher projects need",
                                    write_version_1});

}  // namespace
}  // namespace harness::bmf_format
