// The adapter for criterion.rs, and for CodSpeed's drop-in replacement.
#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <filesystem>
#include <map>
#include <mutex>
#include <optional>
#include <regex>
#include <sstream>

#include "harness/formats/adapters/tool_results.h"
#include "harness/formats/json_records.h"
#include "harness/formats/means.h"
#include "harness/languages/rust/adapters/cargo_program.h"
#include "harness/languages/rust/adapters/rust_allocations.h"
#include "harness/process/adapter.h"
#include "harness/process/allocation_log.h"
#include "harness/process/last_words.h"
#include "harness/support/whole_file.h"

namespace harness::criterion_suite {
namespace {

constexpr double warm_up_share = 0.3;  // as a fraction of the measuring time
// Quick mode doubles its iterations until its time is over, so it runs for between one and two times the requested
// time.
constexpr double quick_mode_share = 0.8;

// criterion 0.3 only accepts whole seconds. Its executables contain different strings from those of 0.5 and later.
// Cargo.lock states the version directly.
bool takes_whole_seconds(const Command& command) {
  static std::mutex mutex;                   // launches are prepared in several threads
  static std::map<std::string, bool> cache;  // by file
  const CargoProgram program = cargo_program(command);
  const std::string file = program.source();
  const std::lock_guard lock(mutex);
  if (const auto found = cache.find(file); found != cache.end()) return found->second;
  const std::optional<std::string> text = whole_file(file);
  if (!text) return false;
  const auto has = [&](const char* words) { return text->find(words) != std::string::npos; };
  return cache[file] = program.is_cargo() ? has("name = \"criterion\"\nversion = \"0.3.")
                                          : has(": bench\n") && !has(": benchmark\n");
}

// The list contains titles: a duplicate name gets " #2", and a long name is cut off with dots after about 100 bytes.
// The filter matches only the original names.
std::string pattern_of(const std::string& title) {
  static const std::regex parts(R"((.*?)( #\d+)?)");
  constexpr std::size_t min_truncated_size = 97;  // the cut drops up to three bytes of a character
  std::smatch found;
  if (!std::regex_match(title, found, parts)) return escaped(title);
  const std::string name = found[1], number = found[2];
  if (name.size() >= min_truncated_size + 3 && name.ends_with("..."))
    return escaped(name.substr(0, name.size() - 3)) + ".*";
  return escaped(name) + (number.empty() ? "" : "(" + number + ")?");
}

void prepare_command(const AdapterRequest& request, Command& command) {
  auto& arguments = command.arguments;
  begin_benchmark_options(command);
  command.added["CRITERION_HOME"] = request.answer;
  if (request.benchmarks.empty()) return arguments.push_back("--list");
  const auto format_time = [&](double seconds) {
    return takes_whole_seconds(command) ? fmt::format("{:.0f}", std::max(1.0, std::ceil(seconds)))
                                        : fmt::format("{:.4f}", seconds);
  };
  const auto has_option = [&](const char* name) {
    return std::ranges::any_of(arguments, [&](const std::string& argument) { return argument.starts_with(name); });
  };
  // Normally, criterion derives the number of iterations from its warm-up. If one rare cost fills a short warm-up, the
  // run has only ten iterations and never encounters that cost again. Quick mode needs no warm-up, and if it's asked
  // for a precision that it can't reach, it runs until its time is up. Quick mode rejects --sample-size.
  if (request.is_plain && !takes_whole_seconds(command) && !has_option("--sample-size")) {
    // `init` adds --quick if groups set their own times. Those times override ours, so such a run has to end early.
    if (!has_option("--quick")) {
      arguments.emplace_back("--quick");
      add_option(command, "--significance-level", "1e-12", ' ');
    }
    add_option(command, "--measurement-time", format_time(quick_mode_share * request.seconds), ' ');
  } else {
    if (!has_option("--quick")) add_option(command, "--sample-size", "10", ' ');
    add_option(command, "--warm-up-time", format_time(warm_up_share * request.seconds), ' ');
    add_option(command, "--measurement-time", format_time(request.seconds), ' ');
  }
  // We don't use criterion's analysis. It is multi-threaded, so a long analysis would look like a parallel benchmark.
  add_option(command, "--nresamples", "10", ' ');
  std::string names;
  for (const Benchmark& b : request.benchmarks) names += (names.empty() ? "" : "|") + pattern_of(b.suite_name);
  arguments.insert(arguments.end(), {"--noplot", "^(" + names + ")$"});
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

std::vector<Sample> parse_results(const AdapterRequest& request, const Outcome& outcome) {
  if (!std::filesystem::exists(request.answer)) {  // criterion only prints its errors, and exits with 0
    const std::string last_message = last_words(outcome.output + "\n" + outcome.errors);
    throw std::runtime_error("criterion wrote no results" +
                             (last_message.empty() ? "" : "; its last message: " + last_message));
  }
  return joined_samples(read_criterion_by_titles(request.answer, request.is_plain));
}

// CodSpeed's crate is a copy of criterion 0.5 with its own version numbers.
std::string version(const Command& command) { return cargo_program(command).version_of({"criterion"}); }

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

std::vector<AllocationCount> read_allocations(const CountingJob& job, const Command& command,
                                              std::span<const Launch> /*launches*/) {
  const AllocationLog log(job);
  auto batches = batches_by_title(command.added.at("CRITERION_HOME"));
  std::vector<AllocationCount> counts;
  counts.reserve(job.benchmarks.size());
  for (const Benchmark& b : job.benchmarks) counts.push_back(log.count(batches[b.suite_name]));
  return counts;
}

ALLOCATION_COUNTER({.kind = SuiteKind::criterion,
                    .seconds = 0.003,
                    .prepare = start_allocation_log,
                    .read = read_allocations,
                    .chooses_operations = true,
                    .library_prefixes = rust_library_prefixes()});
ADAPTER({.kind = SuiteKind::criterion,
         .lane = "native",
         .takes_several = true,
         .ask = prepare_command,
         .read = parse_results,
         .names = parse_names,
         .tested = {{"criterion", "0.3.3", "0.8", version}}});

}  // namespace
}  // namespace harness::criterion_suite
