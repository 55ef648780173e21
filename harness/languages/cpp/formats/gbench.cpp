// Google Benchmark's --benchmark_out: one process, so one launch, whose repetitions are the values of each series.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "harness/formats/convert.h"
#include "harness/formats/format.h"
#include "harness/formats/json_records.h"
#include "harness/formats/repeated_names.h"
#include "harness/formats/skipped_records.h"
#include "harness/model/notices.h"
#include "harness/process/protocol/gbench_json.h"
#include "harness/process/protocol/google_benchmark.h"
#include "harness/process/protocol/samples.h"
#include "harness/support/lower_case.h"
#include "harness/support/trimmed.h"

namespace harness::gbench_format {
namespace {

constexpr const char* lane = "native";  // as an executable of a stranger that we run ourselves

struct Named {
  std::string name;
  std::vector<Entry> entries;
  Entry aggregate;  // its median, else its mean; used where repetitions were not reported
  std::size_t number = 0;
};

// "sort_mean" -> "mean": how versions before 1.5 mark an aggregate, and what a benchmark may be called as well.
std::string aggregate_in(const std::string& name) {
  for (const char* kind : {"mean", "median", "stddev", "cv"}) {
    if (name.ends_with(std::string("_") + kind)) return kind;
  }
  return "";
}

// The benchmarks of a file in order, each with what was reported of it.
class Benchmarks {
 public:
  // `family` tells apart two benchmarks of one name.
  Named& named(const std::string& name, const std::string& family) {
    const auto [found, fresh] = position_.try_emplace({name, family}, all.size());
    if (fresh) {
      measured_.insert(name);
      all.push_back({names_.next(name), {}, {}, 0});
    }
    return all[found->second];
  }

  void take(std::size_t number, json& from) {
    const auto word = [&](const char* key) { return lower_case(trimmed(from.value(key, std::string()), " ")); };
    const std::string type = word("run_type"), kind = type == "aggregate" ? word("aggregate_name") : "";
    if (!type.empty() && type != "iteration" && type != "aggregate")
      throw std::runtime_error(fmt::format("run_type is '{}', not iteration or aggregate", type.substr(0, 60)));
    if (type == "aggregate" && kind.empty()) return;
    const bool complexity = from.contains("big_o") || from.contains("rms");
    if (type.empty() && complexity && !from.contains("iterations")) return;  // fitted, not measured
    if (!kind.empty() && kind != "median" && kind != "mean") return;
    if (!kind.empty()) from["name"] = from.value("run_name", std::string());
    const Entry entry = read_entry(from);
    if (entry.name.empty()) throw BadFormat(fmt::format("record {}: \"name\" is missing", number));
    if (!entry.error.empty()) {
      findings_.push_back(notices::failed_in_file(entry.name, entry.error));
      return;
    }
    const std::string family = from.contains("family_index") ? from["family_index"].dump() : "";
    if (kind.empty() && type.empty() && !aggregate_in(entry.name).empty()) {
      unmarked_.push_back({number, entry});
    } else {
      add(number, entry, family, kind);
    }
  }

  // Once all were taken: an unmarked aggregate is one where its repetitions are there, or all of its kinds.
  void settle() {
    std::set<std::string> names;
    for (const auto& [number, entry] : unmarked_) names.insert(entry.name);
    for (const auto& [number, entry] : unmarked_) {
      const std::string kind = aggregate_in(entry.name);
      const std::string stem = entry.name.substr(0, entry.name.size() - kind.size() - 1);
      const bool repeated =
          measured_.contains(stem) || (names.contains(stem + "_mean") && names.contains(stem + "_stddev"));
      if (!repeated) {
        add(number, entry, "", "");
      } else if (kind == "median" || kind == "mean") {
        add(number, entry, "", kind, stem);
      }
    }
  }

  std::vector<Finding> all_findings() {
    findings_.insert(findings_.end(), names_.findings.begin(), names_.findings.end());
    return std::move(findings_);
  }

  std::vector<Named> all;

 private:
  void add(std::size_t number, Entry entry, const std::string& family, const std::string& kind,
           const std::string& stem = "") {
    if (!stem.empty()) entry.name = stem;
    Named& of = named(entry.name, family);
    if (of.number == 0) of.number = number;
    if (kind.empty()) {
      of.entries.push_back(std::move(entry));
    } else if (kind == "median" || of.aggregate.name.empty()) {
      of.aggregate = std::move(entry);
    }
  }

  std::map<std::pair<std::string, std::string>, std::size_t> position_;
  std::vector<Finding> findings_;
  std::set<std::string> measured_;
  RepeatedNames names_;
  std::vector<std::pair<std::size_t, Entry>> unmarked_;
};

std::string machine_of(const json& context) {
  const auto number = [&](const char* key) {
    const auto found = context.find(key);
    return found != context.end() && found->is_number() ? found->get<double>() : 0.0;
  };
  const auto host = context.find("host_name");
  return fmt::format("{}, {:.0f} cpus of {:.0f} MHz",
                     host != context.end() && host->is_string() ? host->get<std::string>() : "unknown host",
                     number("num_cpus"), number("mhz_per_cpu"));
}

// The samples of one benchmark. A CPU time of nothing is that of a benchmark that waits, and a counter may have the
// name that our time has.
std::vector<Sample> samples_of(Named& named, std::vector<Finding>& findings) {
  Benchmark benchmark;
  benchmark.name = benchmark.suite_name = named.name;
  benchmark.clock = clock_named_in(named.name);
  bool renamed = false;
  for (Entry& entry : named.entries) {
    if (auto counter = entry.counters.extract("time"); !counter.empty()) {
      counter.key() = "time_counter";
      renamed = entry.counters.insert(std::move(counter)).inserted || renamed;
    }
  }
  const auto waits = [](const Entry& e) { return e.cpu_time_s == 0 && e.real_time_s > 0; };
  const bool by_wall = benchmark.clock != wall_clock && std::any_of(named.entries.begin(), named.entries.end(), waits);
  if (by_wall) benchmark.clock = wall_clock;
  try {
    std::vector<Sample> samples = harness::samples_of(benchmark, lane, named.entries);
    if (by_wall) findings.push_back(notices::wall_time_instead(named.name));
    if (renamed) findings.push_back(notices::renamed_counter(named.name));
    return samples;
  } catch (const std::runtime_error& error) {
    throw BadFormat(at_record(named.number, named.name) + error.what());
  }
}

std::vector<Record> read(const Input& input) {
  // Bare NaN and Infinity are rare; looking for them is cheap, rewriting a large file is not.
  const bool bare = input.text.find("NaN") != std::string::npos || input.text.find("nan") != std::string::npos ||
                    input.text.find("inf") != std::string::npos || input.text.find("Inf") != std::string::npos;
  Benchmarks benchmarks;
  SkippedRecords left_out;
  const auto on_entry = [&](std::size_t number, json& from) {
    const std::string name = from.is_object() && from.contains("name") && from["name"].is_string() ? from["name"] : "";
    left_out.attempt(at_record(number, name), [&] {
      if (!from.is_object()) throw BadFormat(fmt::format("record {}: expected a JSON object", number));
      try {
        benchmarks.take(number, from);
      } catch (const BadFormat&) {
        throw;
      } catch (const std::runtime_error& error) {
        throw BadFormat(at_record(number, name) + error.what());
      }
    });
  };
  const json rest = bare ? parse_records(without_bare_numbers(input.text), "benchmarks", on_entry)
                         : parse_records(input.text, "benchmarks", on_entry);
  if (!rest.is_object() || !rest.contains("benchmarks")) throw BadFormat("\"benchmarks\" is missing");
  const json context = rest.value("context", json::object());

  Record record = import_record(input.path, machine_of(context));
  record.session.machine.details = context.dump(-1, ' ', false, json::error_handler_t::replace);
  if (context.contains("executable") && context["executable"].is_string()) {
    const std::string path = context["executable"];
    record.session.details =
        json{{"source", path.substr(path.rfind('/') + 1)}}.dump(-1, ' ', false, json::error_handler_t::replace);
  }
  if (context.contains("date") && context["date"].is_string()) {
    record.session.started_ns = parse_time(context["date"].get<std::string>()).value_or(0);
  }
  Launch launch = foreign_launch(0, lane);
  benchmarks.settle();
  record.findings = benchmarks.all_findings();
  bool has_wall_times_of_threads = false;
  std::size_t aggregated = 0;
  for (Named& named : benchmarks.all) {
    if (named.entries.empty()) {
      named.entries = {named.aggregate};
      ++aggregated;
    }
    for (Entry& entry : named.entries)
      has_wall_times_of_threads = tell_time_of_operation(entry, context) || has_wall_times_of_threads;
    left_out.attempt(at_record(named.number, named.name), [&] {
      std::vector<Sample> samples = samples_of(named, record.findings);
      std::move(samples.begin(), samples.end(), std::back_inserter(launch.samples));
      launch.benchmarks.push_back(named.name);
    });
  }
  if (aggregated > 0) record.findings.push_back(notices::only_aggregates("", aggregated));
  if (has_wall_times_of_threads) record.findings.push_back(notices::time_of_all_threads(""));
  left_out.tell(record, !launch.samples.empty());
  if (!launch.samples.empty()) record.launches.push_back(std::move(launch));
  return only(std::move(record));
}

IMPORT({"gbench", "Google Benchmark's JSON (--benchmark_out)",
        [](const Input& in) {
          return looks_like(in.text, '{', {"\"benchmarks\""}) &&
                 (looks_like(in.text, '{', {"\"context\""}) || looks_like(in.text, '{', {"\"cpu_time\""}) ||
                  looks_like(in.text, '{', {"\"run_type\""}));
        },
        read});

}  // namespace
}  // namespace harness::gbench_format
