// JMH's -rf json: every fork is a process and so a launch, its iterations are batches; parameters become key=value
// parts of the name. Mode "sample" gives histograms: an iteration's value is their median. Each mode is a series of its
// own.
#include <fmt/format.h>

#include <algorithm>

#include "harness/formats/convert.h"
#include "harness/formats/format.h"
#include "harness/formats/json_records.h"
#include "harness/formats/settings_in_names.h"
#include "harness/formats/skipped_records.h"
#include "harness/model/notices.h"
#include "harness/text/rate.h"

namespace harness::jmh_format {
namespace {

constexpr const char* lane = "jvm";

double histogram_median(const json& histogram, const std::string& where) {
  std::vector<std::pair<double, double>> bins;
  double total = 0;
  for (const json& bin : histogram) {
    if (!bin.is_array() || bin.size() != 2) throw BadFormat(where + "a histogram bin is not [value, count]");
    bins.emplace_back(number_of(bin[0], where), number_of(bin[1], where));
    total += bins.back().second;
  }
  std::sort(bins.begin(), bins.end());
  double seen = 0;
  for (const auto& [value, count] : bins) {
    seen += count;
    if (2 * seen >= total) return value;
  }
  throw BadFormat(where + "a histogram is empty");
}

// Values of each fork, in the unit of the file. Where it holds none, its score is the one value.
std::vector<std::vector<double>> forks_of(const json& metric, const std::string& where, bool& only_score) {
  const bool histograms = metric.contains("rawDataHistogram");
  const json raw = metric.value(histograms ? "rawDataHistogram" : "rawData", json::array());
  if (!raw.is_array()) throw BadFormat(where + "rawData must be an array");
  std::vector<std::vector<double>> forks;
  for (const json& fork : raw) {
    if (!fork.is_array()) throw BadFormat(where + "a fork must be an array");
    if (fork.empty()) continue;
    forks.emplace_back();
    for (const json& value : fork) {
      forks.back().push_back(histograms ? histogram_median(value, where) : number_of(value, where));
    }
  }
  only_score = forks.empty();
  if (only_score) forks = {{number_of(member(metric, "score", where), where + "there is no raw data; \"score\": ")}};
  return forks;
}

// The modes measure different things: an average, single calls, and a first call that is still cold.
std::string metric_of(const ForeignUnit& unit, const std::string& mode) {
  if (unit.unit == "1/s") return "items_per_second";
  if (unit.kind != MetricKind::time) return "value";
  return mode == "sample" ? "sample_time" : mode == "ss" ? "single_shot_time" : "time";
}

// What stands beside the score: a method of a group, as put and take of a queue, or what a profiler counted.
Series secondary_series(const std::string& benchmark, std::string name, const std::string& mode, ForeignUnit& unit) {
  if (name.starts_with("\u00b7")) name.erase(0, 2);  // as older versions mark a profiler's
  const bool profiled = name.find('.') != std::string::npos;
  if (name.starts_with("gc.")) unit.better = Better::less;  // the collector's work, whatever its unit
  // The same method in several modes has several units, and so is several series.
  const std::string of_mode = metric_of(unit, mode);
  if (!profiled && of_mode != "items_per_second") name += "_" + of_mode;
  if (name == of_mode) name = "secondary_" + name;
  Series series = foreign_series(benchmark, name, unit, lane);
  series.primary = false;
  series.judged = unit.kind != MetricKind::count || is_rate(unit.unit);
  return series;
}

struct Result {
  std::string name, mode, where;
  Settings settings;
  std::vector<Launch> launches;
  std::vector<Finding> findings;
};

void read_primary(const json& metric, Result& result, SkippedRecords& left_out) {
  const ForeignUnit unit = foreign_unit(text_of(metric, "scoreUnit", result.where));
  const Series series = foreign_series(result.name, metric_of(unit, result.mode), unit, lane);
  bool only_score = false;
  const std::vector<std::vector<double>> forks = forks_of(metric, result.where, only_score);
  for (std::size_t i = 0; i < forks.size(); ++i) {
    const std::string place = result.where + fmt::format("fork {}: ", i + 1);
    left_out.attempt(place, [&] {
      Launch launch = foreign_launch(std::int64_t(i), lane);
      launch.benchmarks = {result.name};
      launch.samples = {foreign_sample(series, forks[i], unit, place)};
      result.launches.push_back(std::move(launch));
    });
  }
  if (only_score) result.findings.push_back(notices::only_a_score(result.name));
}

void read_secondary(const std::string& name, const json& metric, Result& result) {
  const std::string where = result.where + name.substr(0, 60) + ": ";
  ForeignUnit unit = foreign_unit(text_of(metric, "scoreUnit", where));
  const Series series = secondary_series(result.name, name, result.mode, unit);
  bool only_score = false;
  const std::vector<std::vector<double>> forks = forks_of(metric, where, only_score);
  std::vector<Sample> samples;
  for (const std::vector<double>& fork : forks) samples.push_back(foreign_sample(series, fork, unit, where));
  for (std::size_t i = 0; i < std::min(samples.size(), result.launches.size()); ++i)
    result.launches[i].samples.push_back(std::move(samples[i]));
}

// Other settings of the run that the file names.
Settings settings_of(const json& from) {
  Settings settings;
  for (const char* key : {"threads", "jdkVersion", "vmName", "jvmArgs"}) {
    const auto found = from.find(key);
    if (found != from.end() && !found->is_null())
      settings[key] = found->is_string() ? found->get<std::string>() : found->dump();
  }
  return settings;
}

Result read_result(std::size_t number, const json& from, SkippedRecords& left_out) {
  Result result;
  result.name = name_of(from, "benchmark", fmt::format("record {}: ", number));
  result.mode = from.value("mode", std::string());
  const json parameters = from.value("params", json::object());
  if (parameters.is_object()) {
    for (const auto& [key, value] : parameters.items()) {
      result.name += "/" + key + "=" + (value.is_string() ? value.get<std::string>() : value.dump());
    }
  }
  result.where = at_record(number, result.name);
  result.settings = settings_of(from);
  read_primary(member(from, "primaryMetric", result.where), result, left_out);
  const json secondary = from.value("secondaryMetrics", json::object());
  if (!secondary.is_object() || result.launches.empty()) return result;
  for (const auto& one : secondary.items())
    left_out.attempt(result.where, [&] { read_secondary(one.key(), one.value(), result); });
  return result;
}

std::vector<Record> read(const Input& input) {
  Record record = import_record(input.path, "unknown machine (JMH)");
  SkippedRecords left_out;
  std::vector<Settings> settings;  // of each launch
  SettingsOfNames names;
  parse_records(input.text, "", [&](std::size_t number, json& from) {
    left_out.attempt(fmt::format("record {}: ", number), [&] {
      Result result = read_result(number, from, left_out);
      names.see(result.name, result.settings);
      settings.resize(settings.size() + result.launches.size(), result.settings);
      std::move(result.launches.begin(), result.launches.end(), std::back_inserter(record.launches));
      std::move(result.findings.begin(), result.findings.end(), std::back_inserter(record.findings));
    });
  });
  for (std::size_t i = 0; i < record.launches.size(); ++i) {
    std::string& name = record.launches[i].benchmarks[0];
    name = names.full_name(name, settings[i]);
    for (Sample& sample : record.launches[i].samples) sample.series.benchmark = name;
  }
  for (Finding& finding : names.findings()) record.findings.push_back(std::move(finding));
  if (!settings.empty()) {
    Settings shared = settings[0];
    for (const Settings& one : settings) {
      std::erase_if(shared, [&](const auto& setting) {
        const auto found = one.find(setting.first);
        return found == one.end() || found->second != setting.second;
      });
    }
    record.session.machine.details = json(shared).dump(-1, ' ', false, json::error_handler_t::replace);
  }
  left_out.tell(record, !record.launches.empty());
  return only(std::move(record));
}

IMPORT({"jmh", "JMH's JSON (-rf json)",
        [](const Input& in) {
          return looks_like(in.text, '[', {"\"benchmark\"", "\"mode\""});
        },
        read});

}  // namespace
}  // namespace harness::jmh_format
