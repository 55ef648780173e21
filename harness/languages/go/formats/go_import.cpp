// Imports the output of `go test -bench`: "BenchmarkX/n=10-8  100000  993 ns/op  512 B/op  3 allocs/op". A file is one
// launch, and a repeated line adds another value. Names match those of Go benchmarks in data.js.
#include <fmt/format.h>

#include <cstdlib>
#include <map>
#include <set>

#include "harness/formats/convert.h"
#include "harness/formats/format.h"
#include "harness/formats/json_records.h"
#include "harness/formats/log_lines.h"
#include "harness/formats/settings_in_names.h"
#include "harness/formats/skipped_records.h"
#include "harness/languages/go/formats/go_lines.h"
#include "harness/text/benchmark_packages.h"
#include "harness/text/rate.h"

namespace harness::go_text_format {
namespace {

constexpr const char* lane = "native";

// Removes a suffix such as "-8" if it's GOMAXPROCS, which is assumed if the file declares that value or if all lines
// have the same suffix. Otherwise the suffix may be part of the name, or come from -cpu 1,2,4. Returns GOMAXPROCS, or 0
// if it's unknown.
int strip_gomaxprocs_suffix(std::vector<GoLine>& lines, int processors) {
  if (processors > 0) {
    const std::string suffix = "-" + std::to_string(processors);
    for (GoLine& line : lines) {
      if (processors > 1 && line.name.ends_with(suffix)) line.name.resize(line.name.size() - suffix.size());
    }
    return processors;
  }
  const auto suffix_of = [](const std::string& name) {
    const std::size_t dash = name.rfind('-');
    const bool is_number = dash != std::string::npos && dash + 1 < name.size() &&
                           name.find_first_not_of("0123456789", dash + 1) == std::string::npos;
    return is_number ? name.substr(dash) : std::string();
  };
  std::set<std::string> suffixes;
  for (const GoLine& line : lines) suffixes.insert(suffix_of(line.name));
  if (suffixes.size() != 1 || suffixes.begin()->empty()) return 0;
  for (GoLine& line : lines) line.name.resize(line.name.size() - suffixes.begin()->size());
  return std::atoi(suffixes.begin()->c_str() + 1);
}

// Qualifies a line's name with its package and settings if the file has other benchmarks with the same name. Returns
// the packages.
Packages qualify_names(GoOutput& output) {
  std::map<std::string, std::set<std::string>> packages;  // by benchmark
  for (const GoLine& line : output.lines) packages[line.name].insert(line.package);
  SettingsOfNames settings;
  for (GoLine& line : output.lines) {
    if (packages[line.name].size() > 1) line.name = line.package + "." + line.name;
    settings.see(line.name, line.settings);
  }
  Packages package_by_name;
  for (GoLine& line : output.lines) {
    line.name = settings.full_name(line.name, line.settings);
    package_by_name[line.name] = line.package;
  }
  for (Finding& finding : settings.findings()) output.findings.push_back(std::move(finding));
  return package_by_name;
}

// A custom metric gets the direction that the file declares or that its unit implies. Otherwise it's unknown whether
// more or less is better, and the metric isn't judged.
void set_direction(Series& series, const std::string& unit, const GoOutput& output) {
  const auto declared = output.units.find(unit);
  if (declared != output.units.end()) {
    series.exact = declared->second.is_exact;
    if (declared->second.better) {
      series.better = *declared->second.better;
      return;
    }
  }
  series.judged = series.kind != MetricKind::count || unit == "allocs/op" || is_rate(unit);
}

std::vector<Record> read(const Input& input) {
  GoOutput output =
      read_go_lines(printed_text(is_wrapped_go_output(input.text) ? unwrapped_go_output(input.text) : input.text));
  const int processors = strip_gomaxprocs_suffix(output.lines, output.processors);
  const Packages packages = qualify_names(output);
  const std::string processor = output.settings["cpu"];
  Record record = import_record(input.path, processor.empty() ? "unknown machine (go test)" : processor);
  store_packages(*record.session.head, packages);
  json conditions = output.settings;
  if (processors > 0) conditions["gomaxprocs"] = processors;
  record.session.machine.details = conditions.dump(-1, ' ', false, json::error_handler_t::replace);
  record.findings = std::move(output.findings);
  Launch launch = foreign_launch(0, lane);
  std::map<std::pair<std::string, std::string>, std::size_t> position;  // by benchmark and metric
  SkippedRecords skipped;
  for (const GoLine& line : output.lines) {
    const std::string& name = line.name;
    const std::string error_prefix = fmt::format("line {} ('{}'): ", line.number, name.substr(0, 60));
    for (const auto& [value, printed_unit] : line.values) {
      skipped.attempt(error_prefix, [&, number = value, &text = printed_unit] {
        const ForeignUnit unit = foreign_unit(text);
        const std::string metric = unit.kind == MetricKind::time && text == "ns/op" ? "time" : text;
        Sample sample =
            foreign_sample(foreign_series(name, metric, unit, lane), {number}, unit, error_prefix, line.iterations);
        set_direction(sample.series, text, output);
        const auto [found, is_new] = position.try_emplace({name, metric}, launch.samples.size());
        if (!is_new) return launch.samples[found->second].values.push_back(sample.values[0]);
        if (launch.benchmarks.empty() || launch.benchmarks.back() != name) launch.benchmarks.push_back(name);
        launch.samples.push_back(std::move(sample));
      });
    }
  }
  // A throughput only restates the time.
  for (Sample& sample : launch.samples)
    sample.series.primary = sample.series.metric != "MB/s" || !position.contains({sample.series.benchmark, "time"});
  skipped.tell(record, !launch.samples.empty());
  if (!launch.samples.empty()) record.launches.push_back(std::move(launch));
  return only(std::move(record));
}

bool looks_like_go_output(const Input& in) {
  if (is_wrapped_go_output(in.text)) return true;
  if (in.text.find("Benchmark") == std::string::npos || looks_like(in.text, '{', {}) || looks_like(in.text, '[', {}) ||
      looks_like(in.text, '<', {}))
    return false;
  return !read_go_lines(printed_text(in.text)).lines.empty();
}

IMPORT({"go", "what go test -bench prints, also with -json", looks_like_go_output, read});

}  // namespace
}  // namespace harness::go_text_format
