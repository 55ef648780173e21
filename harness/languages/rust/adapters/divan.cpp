// The adapter for divan, and for CodSpeed's drop-in replacement. Names are paths, as in "benches::parse::1000".
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <regex>
#include <set>
#include <string_view>

#include "harness/formats/adapters/tool_results.h"
#include "harness/formats/adapters/users_options.h"
#include "harness/formats/means.h"
#include "harness/formats/unreadable_rows.h"
#include "harness/languages/rust/adapters/cargo_program.h"
#include "harness/languages/rust/adapters/rust_allocations.h"
#include "harness/process/adapter.h"
#include "harness/process/memory/allocation_log.h"
#include "harness/process/protocol/refusal.h"
#include "harness/process/protocol/runtime_traits.h"

namespace harness::divan_suite {
namespace {

constexpr std::string_view thread_count_marker = "::t=";
// divan spends about this long measuring its overhead, once per process, and takes that out of the first benchmark's
// time.
constexpr double calibration_s = 0.02;
// The calibration takes up to this long if divan is built without optimisation.
constexpr double max_divan_calibration_s = 1.5;
// A call that takes this long is hardly any slower the first time, and repeating it would be expensive.
constexpr double slow_call_s = 0.25;

// Returns the number of threads in "benches::parse::t=2", or "".
std::string thread_count_in(const std::string& name) {
  const std::size_t at = name.rfind(thread_count_marker);
  if (at == std::string::npos) return "";
  const std::string number = name.substr(at + thread_count_marker.size());
  const bool is_number = !number.empty() && number.find_first_not_of("0123456789") == std::string::npos;
  return is_number ? number : "";
}

std::string thread_count_suffix(const std::string& threads) {
  return threads.empty() ? "" : std::string(thread_count_marker) + threads;
}

// With a fixed time limit, the first benchmark of a short run would end after a single call. So that benchmark is
// allowed to take longer, until it has as many samples as the slowest benchmark can get in that time.
void limit_time(const AdapterRequest& request, Command& command) {
  // Our options would override those of a benchmark.
  if (request.own_length_limit_s > 0)
    return add_option(command, "--max-time", fmt::format("{:.4f}", request.own_length_limit_s));
  constexpr double min_samples = 3, max_samples = 100;  // the latter is divan's default
  double slowest_s = request.seconds / max_samples;
  for (const Benchmark& b : request.benchmarks) slowest_s = std::max(slowest_s, b.about_s);
  const double min_time_s = request.seconds + (request.benchmarks.size() == 1 ? calibration_s : 0);
  add_option(command, "--min-time", fmt::format("{:.4f}", min_time_s));
  const double extra_s = slowest_s < slow_call_s ? max_divan_calibration_s : 3 * calibration_s;
  add_option(command, "--max-time", fmt::format("{:.4f}", request.seconds + extra_s));
  add_option(command, "--sample-count", fmt::format("{:.0f}", std::max(min_samples, request.seconds / slowest_s)));
}

// The thread count isn't part of a path, and --threads applies to all benchmarks. A benchmark whose name has no count
// needs its own setting, so in that case the other benchmarks run with every count that they declare.
void select_divan_benchmarks(const AdapterRequest& request, Command& command) {
  const std::vector<Benchmark>& benchmarks = request.benchmarks;
  static const std::regex repetition(R"( #\d+$)");  // Arguments that look the same are numbered.
  std::set<std::string> paths, threads;
  for (const Benchmark& b : benchmarks) {
    const std::string number = thread_count_in(b.suite_name);
    threads.insert(number);
    const std::string path = b.suite_name.substr(0, b.suite_name.size() - thread_count_suffix(number).size());
    paths.insert({path, std::regex_replace(path, repetition, "")});
  }
  if (!threads.contains("")) add_option(command, "--threads", fmt::format("{}", fmt::join(threads, ",")));
  // divan can only sort its benchmarks, so a random order becomes either ascending or descending.
  const auto sorts = [](const std::string& argument) { return argument.starts_with("--sort"); };
  const auto place_of = [&](const Benchmark& b) {
    return std::pair(std::ranges::find(request.all, b.suite_name, &Benchmark::suite_name), b.suite_name);
  };
  if (place_of(benchmarks.front()) > place_of(benchmarks.back()) && std::ranges::none_of(command.arguments, sorts))
    command.arguments.emplace_back("--sortr=kind");
  remove_flags(command, {"--exact"});
  command.arguments.emplace_back("--exact");
  command.arguments.insert(command.arguments.end(), paths.begin(), paths.end());
}

void prepare_command(const AdapterRequest& request, Command& command) {
  begin_benchmark_options(command);
  // Use the system's clock, because the fair clock can't pause the processor's time stamp counter.
  replace_option(command, "--timer", "os");
  // With skip_ext_time, only the timed part would fill our time, which can take minutes if the inputs are slow to make.
  if (std::ranges::none_of(command.arguments,
                           [](const std::string& word) { return word.starts_with("--skip-ext-time"); }))
    command.arguments.emplace_back("--skip-ext-time=false");
  if (request.benchmarks.empty()) {
    // --list shows neither arguments nor thread counts, so each benchmark is run once instead.
    add_option(command, "--sample-count", "1");
    add_option(command, "--sample-size", "1");
    add_option(command, "--min-time", "0");
    const bool is_exact = std::ranges::count(command.arguments, "--exact") > 0;
    for (const std::string& name : request.left_out)
      command.arguments.push_back("--skip=" + (is_exact ? name : "^" + escaped(name) + "$"));
    return;
  }
  limit_time(request, command);
  select_divan_benchmarks(request, command);
}

// A listing times single calls, which divan may show as 0 ns. The importer would drop them.
std::vector<Sample> parse_listing(std::string output) {
  constexpr std::string_view zero = "│ 0 ns ", positive = "│ 1 ns ";
  for (std::size_t at = output.find(zero); at != std::string::npos; at = output.find(zero, at))
    output.replace(at, zero.size(), positive);
  return samples_in(output, "divan");
}

// If a benchmark runs with only one thread count, divan omits it from the name.
std::vector<Sample> parse_results(const AdapterRequest& request, const Outcome& outcome) {
  if (request.benchmarks.empty()) return parse_listing(outcome.output);
  std::vector<Sample> samples = request.is_plain ? joined_samples(read_divan_means({"what it printed", outcome.output}))
                                                 : samples_in(outcome.output, "divan");
  for (Sample& sample : samples) {
    const auto requested = std::ranges::find_if(request.benchmarks, [&](const Benchmark& b) {
      return sample.series.benchmark + thread_count_suffix(thread_count_in(b.suite_name)) == b.suite_name;
    });
    if (requested != request.benchmarks.end()) sample.series.benchmark = requested->suite_name;
  }
  return samples;
}

// A function that returns without calling its Bencher has an empty row, and divan warns of it by its last name.
std::vector<ListedSkip> unmeasured_benchmarks(const AdapterRequest&, const Outcome& outcome) {
  std::vector<ListedSkip> unmeasured;
  for (const std::string& name : unreadable_divan_rows(outcome.output)) {
    const std::string warning = "registered for '" + name.substr(name.rfind(':') + 1) + "'";
    if (outcome.errors.find(warning) != std::string::npos) {
      unmeasured.push_back({name, "it returns without measuring anything"});
    } else {
      unmeasured.push_back(refusal(name, "it prints into divan's table; use eprintln! instead of println!"));
    }
  }
  return unmeasured;
}

// divan prints a row's name before it measures, so the output of a crash ends within that row.
std::vector<std::string> crashed_benchmark(const AdapterRequest&, const Outcome& outcome) {
  if (outcome.output.empty() || outcome.output.ends_with('\n')) return {};
  const std::vector<std::string> unfinished = unreadable_divan_rows(outcome.output + "\n");
  return unfinished.empty() ? unfinished : std::vector{unfinished.back()};
}

std::string version(const Command& command) { return cargo_program(command).version_of({"divan"}); }

// divan keeps all results of a sample until its end, so a long run needs many small ones.
std::int64_t counted_samples(const CountingJob& job) {
  return job.retention_s > 0 ? std::clamp<std::int64_t>(job.operations[0], 2, 200) : 2;
}
std::int64_t sample_size(const CountingJob& job) {
  return job.retention_s > 0 ? (job.operations[0] - 1) / counted_samples(job) + 1 : job.operations[0];
}

// divan rounds its times, so samples can't be identified by their duration. Instead, each process runs one benchmark,
// and the last timed interval is that benchmark's last sample.
std::string prepare_counting(const CountingJob& job, Command& command) {
  replace_option(command, "--min-time", "0");
  // The counts assume that all samples were taken, so divan mustn't give up before the process's own limit.
  replace_option(command, "--max-time", fmt::format("{:.0f}", job.suite.limit_s + 100 * job.retention_s));
  replace_option(command, "--sample-count", std::to_string(counted_samples(job)));
  replace_option(command, "--sample-size", std::to_string(sample_size(job)));
  return start_allocation_log(job, command);
}

std::vector<AllocationCount> read_allocations(const CountingJob& job, const Command& /*command*/,
                                              std::span<const Launch> launches) {
  if (const std::string threads = thread_count_in(job.benchmarks[0].suite_name); !threads.empty() && threads != "1")
    return {AllocationCount::none_because(AllocationCount::Problem::unsupported, "it runs in several threads")};
  // The median of two samples is their mean, minus divan's estimate of its own overhead.
  constexpr double max_overhead_s = 1e-6;
  const auto operations = double(sample_size(job));
  const double median_s = launches[0].samples.at(0).values.at(0);
  if (job.retention_s > 0) {
    const auto samples = std::size_t(counted_samples(job));
    return {AllocationLog(job).count_intervals(operations * double(samples), [&](auto readings) {
      TimedIntervals last;
      for (std::size_t i = readings.size() - 2 * samples; i < readings.size(); i += 2) last.emplace_back(i, i + 1);
      return last;
    })};
  }
  return {AllocationLog(job).count_last_interval(operations, 2.1 * (median_s + max_overhead_s) * operations)};
}

ALLOCATION_COUNTER({.kind = SuiteKind::divan,
                    .seconds = 0.003,
                    .prepare = prepare_counting,
                    .read = read_allocations,
                    .takes_several = [](auto&&...) { return false; },
                    .library_prefixes = rust_library_prefixes()});
ADAPTER({.kind = SuiteKind::divan,
         .lane = "native",
         .takes_several = true,
         .ask = prepare_command,
         .read = parse_results,
         .tested = {{"divan", "0.1.20", "0.1.21", version}},
         .skipped = unmeasured_benchmarks,
         .failed = crashed_benchmark});
RUNTIME_HABITS({.kind = SuiteKind::divan, .result_mark = {" │ ", "\n"}, .counts_untimed_setup = true});

}  // namespace
}  // namespace harness::divan_suite
