// criterion.rs: the folder target/criterion, or what cargo-criterion prints with --message-format=json. One process, so
// one launch; a sample of criterion is a value. A process measures a name once, which criterion sees to: where a name
// is there again, another process measured it, and that is a further launch.
#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <map>
#include <tuple>

#include "harness/formats/convert.h"
#include "harness/formats/format.h"
#include "harness/formats/json_records.h"
#include "harness/formats/means.h"
#include "harness/formats/skipped_records.h"
#include "harness/model/notices.h"
#include "harness/support/whole_file.h"
#include "harness/text/text.h"

namespace harness::criterion_format {
namespace {

namespace fs = std::filesystem;
constexpr const char* lane = "native";

// Times per iteration, where `times` holds those of `iterations` of them.
std::vector<double> per_iteration(const json& times, const json& iterations, const std::string& where) {
  if (!times.is_array() || !iterations.is_array() || times.size() != iterations.size())
    throw BadFormat(where + "the numbers of times and of iteration counts differ");
  std::vector<double> values;
  for (std::size_t i = 0; i < times.size(); ++i) {
    const double count = number_of(iterations[i], where);
    if (count <= 0) throw BadFormat(where + "an iteration count is not above 0");
    values.push_back(number_of(times[i], where) / count);
  }
  return values;
}

// The amount of work in one iteration: {"Bytes": 4096} in a folder, [{"per_iteration": 4096, "unit": "bytes"}] in a
// line.
struct Throughput {
  double bytes = 0, elements = 0;
};

Throughput throughput_in(const json& benchmark) {
  Throughput found;
  const auto take = [&](const std::string& unit, const json& amount) {
    if (!amount.is_number()) return;
    (unit.starts_with("Bytes") || unit == "bytes" ? found.bytes : found.elements) = amount.get<double>();
  };
  const auto throughput = benchmark.find("throughput");
  if (throughput == benchmark.end()) return found;
  if (throughput->is_object()) {
    for (const auto& [unit, amount] : throughput->items()) take(unit, amount);
  } else if (throughput->is_array()) {
    for (const json& one : *throughput) {
      if (one.is_object()) take(one.value("unit", std::string()), one.value("per_iteration", json()));
    }
  }
  return found;
}

class Processes {
 public:
  void add(const std::string& name, const std::string& unit, std::vector<double> values, const Throughput& throughput,
           const std::string& where) {
    const ForeignUnit known = foreign_unit(unit);
    Sample sample = foreign_sample(foreign_series(name, known.kind == MetricKind::time ? "time" : "value", known, lane),
                                   std::move(values), known, where);
    const std::size_t turn = turns_[name]++;
    if (turn == launches.size()) launches.push_back(foreign_launch(std::int64_t(turn), lane));
    launches[turn].benchmarks.push_back(name);
    const Sample& time = launches[turn].samples.emplace_back(std::move(sample));
    std::vector<Sample> rates;
    for (const auto& [metric, rate, amount] :
         {std::tuple("bytes_per_second", "B/s", throughput.bytes), {"items_per_second", "1/s", throughput.elements}}) {
      if (amount <= 0 || known.kind != MetricKind::time) continue;
      Sample& of = rates.emplace_back(Sample{foreign_series(name, metric, foreign_unit(rate), lane), 1, {}});
      of.series.primary = of.series.judged = false;
      for (const double seconds : time.values) of.values.push_back(amount / seconds);
    }
    std::move(rates.begin(), rates.end(), std::back_inserter(launches[turn].samples));
  }

  std::vector<Launch> launches;

 private:
  std::map<std::string, std::size_t> turns_;
};

json read_file(const fs::path& path) {
  const auto text = whole_file(path.string());
  if (!text) throw BadFormat(path.string() + ": it cannot be read");
  try {
    return parse_json(*text);
  } catch (const BadFormat& error) {
    throw BadFormat(path.string() + ": " + error.what());
  }
}

// An object of "iters" and "times", or both lists in a list, as versions before 0.3.3 wrote them.
std::vector<double> sample_of(const json& sample, const std::string& where) {
  if (sample.is_array() && sample.size() == 2) return per_iteration(sample[1], sample[0], where);
  return per_iteration(member(sample, "times", where), member(sample, "iters", where), where);
}

// Samples differ in their number of iterations, so each counts by that number.
double mean_of(const json& sample, const std::string& where) {
  const std::vector<double> values = sample_of(sample, where);
  const json& counts = sample.is_array() ? sample[0] : member(sample, "iters", where);
  double total = 0, iterations = 0;
  for (std::size_t i = 0; i < values.size(); ++i) {
    const double count = number_of(counts[i], where);
    total += values[i] * count;
    iterations += count;
  }
  return total / iterations;
}

struct FolderOptions {
  bool by_titles = false, as_means = false;
};

std::string age_text(double seconds) {
  constexpr double day_s = 86400;
  return seconds < 2 * day_s ? duration_text(seconds) : fmt::format("{:.0f} days", seconds / day_s);
}

// criterion never deletes a result. Those of `cargo bench` are minutes apart, and rarely hours.
constexpr std::chrono::hours of_one_run(2), of_another_run(24);

void read_folder(const std::string& folder, FolderOptions options, Processes& processes, SkippedRecords& left_out,
                 std::vector<Finding>& findings) {
  std::vector<fs::path> samples;
  std::error_code failed;
  for (fs::recursive_directory_iterator at(folder, failed), end; !failed && at != end; at.increment(failed)) {
    if (at->path().filename() == "sample.json" && at->path().parent_path().filename() == "new")
      samples.push_back(at->path());
  }
  if (failed) throw BadFormat(failed.message());
  if (samples.empty())
    throw BadFormat("this folder has no new/sample.json; name criterion's output folder, such as target/criterion");
  std::sort(samples.begin(), samples.end());
  fs::file_time_type newest = fs::file_time_type::min();
  for (const fs::path& path : samples) newest = std::max(newest, fs::last_write_time(path));
  for (const fs::path& path : samples) {
    const std::string where = path.string() + ": ";
    left_out.attempt(where, [&] {
      const json sample = read_file(path);
      const json benchmark = read_file(path.parent_path() / "benchmark.json");
      const std::chrono::duration<double> age = newest - fs::last_write_time(path);
      // criterion numbers the titles of benchmarks that share a name, and cuts long ones.
      const std::string id = name_of(benchmark, "full_id", where), title = benchmark.value("title", id),
                        name = options.by_titles || title.starts_with(id) ? title : id;
      if (age > of_another_run) {
        throw BadFormat(
            fmt::format("{} is {} older than the newest result; criterion keeps the results of benchmarks "
                        "that are gone",
                        name, age_text(age.count())));
      }
      if (age > of_one_run) {
        findings.push_back(notices::measured_earlier(name, age_text(age.count())));
      }
      processes.add(name, "ns", options.as_means ? std::vector{mean_of(sample, where)} : sample_of(sample, where),
                    throughput_in(benchmark), where);
    });
  }
}

void read_line(std::string_view line, const std::string& where, Processes& processes) {
  json message;
  try {
    message = parse_json(line);
  } catch (const BadFormat& error) {
    throw BadFormat(where + error.what());
  }
  if (!message.is_object() || !message.contains("reason")) throw BadFormat(where + "\"reason\" is missing");
  if (message["reason"] != "benchmark-complete") return;
  processes.add(
      name_of(message, "id", where), text_of(message, "unit", where),
      per_iteration(member(message, "measured_values", where), member(message, "iteration_count", where), where),
      throughput_in(message), where);
}

void read_lines(const std::string& text, Processes& processes, SkippedRecords& left_out) {
  std::size_t number = 0;
  for (std::size_t at = 0; at < text.size();) {
    const std::size_t end = std::min(text.find('\n', at), text.size());
    const std::string_view line = std::string_view(text).substr(at, end - at);
    at = end + 1;
    const std::string where = fmt::format("line {}: ", ++number);
    if (line.find_first_not_of(" \r\t") == std::string_view::npos) continue;
    left_out.attempt(where, [&] { read_line(line, where, processes); });
  }
}

std::vector<Record> read_results(const Input& input, FolderOptions options) {
  Record record = import_record(input.path, "unknown machine (criterion)");
  Processes processes;
  SkippedRecords left_out;
  if (input.text.empty()) {
    read_folder(input.path, options, processes, left_out, record.findings);
  } else {
    read_lines(input.text, processes, left_out);
  }
  record.launches = std::move(processes.launches);
  left_out.tell(record, !record.launches.empty());
  return only(std::move(record));
}

IMPORT({"criterion", "criterion.rs: the folder target/criterion, or cargo-criterion's JSON lines",
        [](const Input& in) {
          // What swarmperf exports has a reason for each accepted slowdown.
          const auto has = [&](const char* name) { return std::filesystem::exists(in.path + name); };
          return (in.text.empty() && !has("/benchmarks.json") && !has("/machine.json")) ||  // Those are asv's.
                 (looks_like(in.text, '{', {"\"reason\""}) && !looks_like(in.text, '{', {"\"sessions\""}));
        },
        [](const Input& in) { return read_results(in, {}); }});

}  // namespace
}  // namespace harness::criterion_format

std::vector<harness::Record> harness::read_criterion_by_titles(const std::string& folder, bool as_means) {
  return criterion_format::read_results({folder, ""}, {.by_titles = true, .as_means = as_means});
}
