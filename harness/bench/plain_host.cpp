#include "harness/bench/plain_host.h"

#include <algorithm>
#include <cstdlib>
#include <ctime>
#include <fstream>
#include <iostream>
#include <map>
#include <regex>

#include "harness/bench/suite_process.h"

namespace bench {
namespace {

double seconds_of(clockid_t clock) {
  timespec now;
  clock_gettime(clock, &now);
  return double(now.tv_sec) + 1e-9 * double(now.tv_nsec);
}

// One batch. It has the members of benchmark::State that Runner uses.
class Batch {
 public:
  Batch(std::int64_t iterations, Clock clock)
      : max_iterations(iterations),
        cpu_clock_(clock == Clock::process_cpu ? CLOCK_PROCESS_CPUTIME_ID : CLOCK_THREAD_CPUTIME_ID) {}

  // Returns true once, so the batch runs between the first call and the second.
  bool KeepRunningBatch(std::int64_t) {
    if (!started_) {
      started_ = true;
      real_s = -seconds_of(CLOCK_MONOTONIC);
      cpu_s = -seconds_of(cpu_clock_);
      return true;
    }
    cpu_s += seconds_of(cpu_clock_);
    real_s += seconds_of(CLOCK_MONOTONIC);
    return false;
  }
  std::int64_t iterations() const { return max_iterations; }
  void SkipWithError(const char* why) { error = why; }
  void SetBytesProcessed(std::int64_t bytes) { counters["bytes_per_second"] = double(bytes) / real_s; }
  void SetItemsProcessed(std::int64_t items) { counters["items_per_second"] = double(items) / real_s; }

  std::int64_t max_iterations;
  std::map<std::string, double> counters;
  std::string error;
  double real_s = 0, cpu_s = 0;

 private:
  clockid_t cpu_clock_;
  bool started_ = false;
};

nlohmann::json entry(const Case& declared, const Batch& batch) {
  nlohmann::json out = {{"name", declared.name}, {"run_name", declared.name}, {"run_type", "iteration"}};
  if (!declared.spec->skip_reason.empty()) {
    out.update({{"skipped", true}, {"skip_message", declared.spec->skip_reason}});
    return out;
  }
  if (!batch.error.empty()) {
    out.update({{"error_occurred", true}, {"error_message", batch.error}});
    return out;
  }
  const double to_ns = 1e9 / double(batch.max_iterations);
  out.update({{"iterations", batch.max_iterations},
              {"real_time", batch.real_s * to_ns},
              {"cpu_time", batch.cpu_s * to_ns},
              {"time_unit", "ns"}});
  for (const auto& [name, value] : batch.counters) out[name] = value;
  return out;
}

struct TimingFlags {
  double min_time_s = 0.5;  // Google Benchmark's default
  std::int64_t repetitions = 1;
};

// Returns the number of iterations that takes at least the requested time.
std::int64_t calibrate_iterations(Runner& runner, const TimingFlags& timing) {
  constexpr double margin = 1.4, max_growth = 10;  // the same as in Google Benchmark
  std::int64_t iterations = 1;
  while (true) {
    Batch batch(iterations, runner.declared().spec->clock);
    runner.batch(batch);
    const double elapsed_s = runner.declared().spec->clock == Clock::wall ? batch.real_s : batch.cpu_s;
    if (!batch.error.empty() || elapsed_s >= timing.min_time_s || iterations > 1'000'000'000) return iterations;
    const double growth = std::min(max_growth, margin * timing.min_time_s / std::max(elapsed_s, 1e-9));
    iterations = std::max(iterations + 1, std::int64_t(double(iterations) * growth));
  }
}

// Parses the remaining arguments. Returns the first unknown one, or "".
std::string parse_timing_flags(const std::vector<char*>& arguments, TimingFlags& timing) {
  for (std::size_t i = 1; i < arguments.size(); ++i) {
    std::string argument = arguments[i];
    const std::string name = argument.substr(0, argument.find('='));
    const char* value = argument.size() > name.size() ? arguments[i] + name.size() + 1 : "";
    if (name == "--benchmark_min_time") {
      timing.min_time_s = std::atof(value);
    } else if (name == "--benchmark_repetitions") {
      timing.repetitions = std::max(1, std::atoi(value));
    } else if (name != "--benchmark_out" && argument != "--benchmark_out_format=json" && name != "--benchmark_format" &&
               !name.starts_with("--benchmark_list_tests")) {
      return argument;
    }
  }
  return "";
}

}  // namespace

int plain_main(int argc, char** argv, const NativeLanes& lanes) {
  std::vector<char*> arguments(argv, argv + argc);
  SuiteArguments options;
  TimingFlags timing;
  std::string problem = take_own_flags(arguments, options, lanes);
  if (problem.empty()) {
    if (const std::string unknown = parse_timing_flags(arguments, timing); !unknown.empty())
      problem = unknown + ": unknown; this suite takes the flags of docs/suite-protocol.md";
  }
  const bool is_format_supported = options.list || options.shown_format.empty() || options.shown_format == "json";
  if (!is_format_supported) problem = "--benchmark_format=" + options.shown_format + ": this suite writes json only";
  std::vector<Case> cases;
  std::vector<ScheduledCase> scheduled;
  try {
    cases = filtered(options.filter, options.impl);
    scheduled = schedule(cases, options);
  } catch (const std::regex_error& error) {
    problem = "--benchmark_filter=" + options.filter + ": not a regular expression: " + error.what();
  } catch (const std::exception& error) {
    problem = std::string("--sweep: ") + error.what();
  }
  if (!problem.empty()) {
    std::cerr << problem << "\n";
    return 2;
  }
  const nlohmann::json declared = declaration(cases, lanes);
  if (options.list) return list(cases, declared, options);

  nlohmann::json entries = nlohmann::json::array();
  bool failed = false;
  for (const auto& [c, own] : scheduled) {
    Runner runner(c, own);
    const bool has_fixed_iterations = own.iterations > 0;
    const std::int64_t iterations = has_fixed_iterations ? own.iterations : calibrate_iterations(runner, timing);
    for (std::int64_t i = has_fixed_iterations ? own.batches : timing.repetitions; i > 0 && runner.problem().empty();
         --i) {
      Batch batch(iterations, c.spec->clock);
      runner.batch(batch);
      entries.push_back(entry(c, batch));
    }
    failed = failed || runner.has_failed();
  }
  const nlohmann::json report = {{"context", {{"swarmperf", declared.dump()}}}, {"benchmarks", entries}};
  if (options.out.empty()) {
    std::cout << report.dump(2) << "\n";
  } else {
    std::ofstream file(options.out);
    file << report;
    if (!file.flush()) return 2;
  }
  return failed ? 1 : 0;
}

}  // namespace bench
