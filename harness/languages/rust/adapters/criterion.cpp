// The adapter for criterion.rs, and for CodSpeed's drop-in replacement.
#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <filesystem>
#include <map>
#include <mutex>
#include <optional>
#include <regex>
#include <set>
#include <sstream>

#include "harness/formats/adapters/hook_request.h"
#include "harness/formats/adapters/tool_results.h"
#include "harness/formats/adapters/users_options.h"
#include "harness/formats/convert.h"
#include "harness/formats/json_records.h"
#include "harness/formats/means.h"
#include "harness/languages/rust/adapters/cargo_program.h"
#include "harness/languages/rust/adapters/rust_allocations.h"
#include "harness/process/adapter.h"
#include "harness/process/clocks/fair_clock/warm_up_jump.h"
#include "harness/process/errors/last_words.h"
#include "harness/process/memory/allocation_log.h"
#include "harness/process/protocol/runtime_traits.h"
#include "harness/process/starting/started_program.h"
#include "harness/support/whole_file.h"

namespace harness::criterion_suite {
namespace {

constexpr double warm_up_share = 0.3;  // as a fraction of the measuring time
// Quick mode doubles its iterations until its time is over, so it runs for between one and two times the requested
// time.
constexpr double quick_mode_share = 0.8;
constexpr double calibration_run_s = 0.01;  // Only runs that count allocations are shorter.

// The command lines of criterion's releases and forks differ.
struct Dialect {
  bool is_known = false;             // The command starts cargo or the benchmark itself, and no script around them.
  bool takes_whole_seconds = false;  // criterion 0.3 accepts no fractions.
  bool is_criterion2 = false;        // This fork selects by one text instead of a regular expression.
};

// Executables are recognised by their strings. Cargo.lock states the crate and its version directly.
Dialect dialect_of(const Command& command) {
  static std::mutex mutex;                      // launches are prepared in several threads
  static std::map<std::string, Dialect> cache;  // by file
  const CargoProgram program = cargo_program(command);
  const std::string file = program.source();
  const std::lock_guard lock(mutex);
  if (const auto found = cache.find(file); found != cache.end()) return found->second;
  const std::optional<std::string> text = whole_file(file);
  if (!text) return {};
  const auto has = [&](const char* words) { return text->find(words) != std::string::npos; };
  if (program.is_cargo()) return cache[file] = {true, has("name = \"criterion\"\nversion = \"0.3.")};
  return cache[file] = {has("is a Criterion.rs benchmark"), has(": bench\n") && !has(": benchmark\n"),
                        has("Valid values are criterion and bencher")};
}

// The list contains titles: a duplicate name gets " #2", and a long name is cut off with dots after about 100 bytes.
// The filter matches only the original names.
struct Title {
  std::string name, number;
  bool is_cut_off = false;
};

Title parse_title(const std::string& title) {
  static const std::regex parts(R"((.*?)( #\d+)?)");
  constexpr std::size_t min_truncated_size = 97;  // the cut drops up to three bytes of a character
  std::smatch found;
  if (!std::regex_match(title, found, parts)) return {title, ""};
  const std::string name = found[1];
  if (name.size() >= min_truncated_size + 3 && name.ends_with("..."))
    return {name.substr(0, name.size() - 3), "", true};
  return {name, found[2]};
}

// Remembers the benchmarks whose group sets its own time, which is often many seconds.
class OwnTimes {
 public:
  // Quick mode only heeds its precision after 0.1 s, so a brief run that lasts as long hasn't heeded our time.
  void learn_from(const std::string& name, const ReportedBatch& last_of_brief_run) {
    constexpr double min_overrun_s = 0.04, min_operations = 8;  // A single call may be that slow.
    const auto [operations, seconds] = last_of_brief_run;
    if (seconds < min_overrun_s || operations < min_operations) return;
    const std::lock_guard lock(mutex_);
    names_.insert(name);
  }
  bool contain_any(const std::vector<Benchmark>& benchmarks) {
    const std::lock_guard lock(mutex_);
    return std::ranges::any_of(benchmarks, [&](const Benchmark& b) { return names_.contains(b.suite_name); });
  }

 private:
  std::mutex mutex_;  // Launches are prepared in several threads.
  std::set<std::string> names_;
} own_times;

// criterion takes only one filter. The user's has selected what was listed, and ours selects among those.
void remove_users_filter(Command& command) {
  static const std::regex has_value(
      "-s|--(save-baseline|format|sample-size|warm-up-time|measurement-time|nresamples|noise-threshold|(confidence|"
      "significance)-level|plotting-backend)");
  auto& arguments = command.arguments;
  auto word = cargo_program(command).is_cargo() ? std::ranges::find(arguments, "--")
                                                : arguments.begin() + std::ptrdiff_t(program_index(arguments));
  while (++word != arguments.end()) {
    if (!word->starts_with('-') && !std::regex_match(word[-1], has_value)) word = arguments.erase(word) - 1;
  }
  remove_flags(command, {"--exact", "-n"});
}

void select_criterion_benchmarks(const std::vector<Benchmark>& benchmarks, const Dialect& dialect, Command& command) {
  auto& arguments = command.arguments;
  if (dialect.is_criterion2) {
    const Title title = parse_title(benchmarks[0].suite_name);
    if (!title.is_cut_off && title.number.empty()) arguments.emplace_back("--exact");
    arguments.insert(arguments.end(), {"--", title.name});
    return;
  }
  std::string names;
  for (const Benchmark& b : benchmarks) {
    const Title title = parse_title(b.suite_name);
    names += (names.empty() ? "" : "|") + escaped(title.name) +
             (title.is_cut_off       ? ".*"
              : title.number.empty() ? ""
                                     : "(" + title.number + ")?");
  }
  arguments.insert(arguments.end(), {"--noplot", "^(" + names + ")$"});
}

void prepare_command(const AdapterRequest& request, Command& command) {
  auto& arguments = command.arguments;
  begin_benchmark_options(command);
  command.added["CRITERION_HOME"] = request.answer;
  const Dialect dialect = dialect_of(command);
  if (dialect.is_criterion2) remove_flags(command, {"--bench"});  // It rejects this flag together with --list.
  if (request.benchmarks.empty()) return arguments.push_back("--list");
  // Each launch has an empty folder for its results, so it has no baseline.
  remove_options(command,
                 {"--baseline", "--baseline-lenient", "--load-baseline", "--output-format", "--color", "--colour"});
  remove_flags(command, {"--discard-baseline", "--noplot"});
  if (dialect.is_known) {
    remove_options(command, {"-b", "-c"});
    remove_users_filter(command);
  }
  const auto format_time = [&](double seconds) {
    return dialect.takes_whole_seconds ? fmt::format("{:.0f}", std::max(1.0, std::ceil(seconds)))
                                       : fmt::format("{:.4f}", seconds);
  };
  if (dialect.takes_whole_seconds && request.seconds < 1 && request.own_length_limit_s == 0)
    command.added[fair_clock::short_second_variable] = fmt::format("{:.0f}", 1e9 * request.seconds);
  const auto has_option = [&](const char* name) {
    return std::ranges::any_of(arguments, [&](const std::string& argument) { return argument.starts_with(name); });
  };
  // Normally, criterion derives the number of iterations from its warm-up. If one rare cost fills a short warm-up, the
  // run has only ten iterations and never encounters that cost again. Quick mode needs no warm-up, and rejects
  // --sample-size.
  const bool has_own_length = request.own_length_limit_s > 0, has_own_time = own_times.contain_any(request.benchmarks);
  const bool may_show_own_time = is_short_run(request) && request.seconds >= calibration_run_s;
  const bool prefers_quick = request.is_plain || has_own_time || may_show_own_time;
  const bool is_users_choice = has_option("--quick");
  if (is_users_choice || (prefers_quick && !dialect.takes_whole_seconds && !has_option("--sample-size"))) {
    if (!is_users_choice) arguments.emplace_back("--quick");
    // With a precision that it can't reach, a run goes on until its time is up. A group's own time overrides ours.
    const bool fills_our_time = request.is_plain && !has_own_time && !is_users_choice;
    if (has_own_length || fills_our_time) add_option(command, "--significance-level", "1e-12", ' ');
    const double seconds = (request.is_plain ? quick_mode_share : 1) * request.seconds;
    if (!has_own_length) add_option(command, "--measurement-time", format_time(seconds), ' ');
  } else if (!has_own_length) {
    add_option(command, "--sample-size", "10", ' ');
    add_option(command, "--warm-up-time", format_time(warm_up_share * request.seconds), ' ');
    add_option(command, "--measurement-time", format_time(request.seconds), ' ');
  }
  // We don't use criterion's analysis. It is multi-threaded, so a long analysis would look like a parallel benchmark.
  add_option(command, "--nresamples", "10", ' ');
  select_criterion_benchmarks(request.benchmarks, dialect, command);
}

std::vector<std::string> parse_names(const std::string& output) {
  std::vector<std::string> found;
  std::istringstream lines(output);
  for (std::string line; std::getline(lines, line);) {
    for (const std::string end : {": benchmark", ": bench"}) {  // the latter is used before 0.5
      if (line.size() <= end.size() || !line.ends_with(end)) continue;
      found.push_back(line.substr(0, line.size() - end.size()));
      break;
    }
  }
  return found;
}

// A benchmark may have a Measurement of its own, such as cycles. Only the printed line shows its unit, as in
// "parse   time:   [1.2 µs 1.3 µs 1.4 µs]".
bool measures_time(const std::string& title, const std::string& output) {
  for (std::size_t at = output.find(title); at != std::string::npos; at = output.find(title, at + 1)) {
    if (at > 0 && output[at - 1] != '\n') continue;
    std::istringstream words(output.substr(at + title.size(), 200));
    std::string label, number, unit;
    if (words >> label >> number >> unit && label == "time:") return foreign_unit(unit).kind == MetricKind::time;
  }
  return true;
}

// Returns the samples of each title, with their numbers of iterations, which the importer drops.
std::map<std::string, std::vector<ReportedBatch>> batches_by_title(const std::string& folder) {
  std::map<std::string, std::vector<ReportedBatch>> batches;
  for (const auto& entry : std::filesystem::recursive_directory_iterator(folder)) {
    const std::filesystem::path results = entry.path().parent_path();
    if (entry.path().filename() != "sample.json" || results.filename() != "new") continue;
    const json sample = json::parse(whole_file(entry.path()).value_or(""), nullptr, false);
    const json benchmark = json::parse(whole_file(results / "benchmark.json").value_or(""), nullptr, false);
    if (!sample.is_object() || !benchmark.is_object()) continue;
    const auto iterations = sample.value("iters", std::vector<double>());
    const auto times_ns = sample.value("times", std::vector<double>());
    for (std::size_t i = 0; i < std::min(iterations.size(), times_ns.size()); ++i)
      batches[benchmark.value("title", "")].push_back({iterations[i], 1e-9 * times_ns[i]});
  }
  return batches;
}

std::vector<Sample> parse_results(const AdapterRequest& request, const Outcome& outcome) {
  if (!std::filesystem::exists(request.answer)) {  // criterion only prints its errors, and exits with 0
    const std::string last_message = last_words(outcome.output + "\n" + outcome.errors);
    throw UnreadableResults("criterion wrote no results" +
                            (last_message.empty() ? "" : "; its last message: " + last_message));
  }
  std::vector<Sample> samples;
  for (Sample& sample : joined_samples(read_criterion_by_titles(request.answer, request.is_plain))) {
    if (!measures_time(sample.series.benchmark, outcome.output)) {
      if (sample.series.kind != MetricKind::time) continue;  // A throughput per second would be wrong, too.
      sample.series = foreign_series(sample.series.benchmark, "value", foreign_unit(""), sample.series.lane);
      for (double& value : sample.values) value *= 1e9;  // The importer took the values for nanoseconds.
    }
    samples.push_back(std::move(sample));
  }
  if (is_short_run(request)) {
    for (const auto& [title, batches] : batches_by_title(request.answer)) own_times.learn_from(title, batches.back());
  }
  return samples;
}

// CodSpeed's crate is a copy of criterion 0.5 with its own version numbers.
std::string version(const Command& command) { return cargo_program(command).version_of({"criterion"}); }

std::vector<AllocationCount> read_allocations(const CountingJob& job, const Command& command,
                                              std::span<const Launch> /*launches*/) {
  const AllocationLog log(job);
  auto batches = batches_by_title(command.added.at("CRITERION_HOME"));
  std::vector<AllocationCount> counts;
  counts.reserve(job.benchmarks.size());
  for (const Benchmark& b : job.benchmarks) counts.push_back(log.count(batches[b.suite_name]));
  return counts;
}

std::string prepare_counting(const CountingJob& job, Command& command) {
  // criterion may keep all results of a sample, so a long run needs its usual number of samples.
  constexpr std::int64_t many_operations = 10'000;
  if (job.retention_s > 0) {
    std::erase(command.arguments, "--quick");
    replace_option(command, "--sample-size", std::ranges::min(job.operations) > many_operations ? "100" : "10", ' ');
  }
  return start_allocation_log(job, command);
}

ALLOCATION_COUNTER({.kind = SuiteKind::criterion,
                    .seconds = 0.003,
                    .prepare = prepare_counting,
                    .read = read_allocations,
                    .chooses_operations = true,
                    .library_prefixes = rust_library_prefixes()});
ADAPTER({.kind = SuiteKind::criterion,
         .lane = "native",
         .takes_several = true,
         .ask = prepare_command,
         .read = parse_results,
         .names = parse_names,
         .tested = {{"criterion", "0.3.3", "0.8", version}},
         .can_select_several = [](const Command& command, const Limits&) {
           const Dialect dialect = dialect_of(command);
           return !dialect.is_criterion2 && !dialect.takes_whole_seconds;  // The clock jumps once in a process.
         }});
RUNTIME_HABITS({.kind = SuiteKind::criterion, .result_mark = {"time:   [", "s]\n"}, .default_run_s = 5});

}  // namespace
}  // namespace harness::criterion_suite
