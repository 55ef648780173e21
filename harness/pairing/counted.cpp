#include "harness/pairing/counted.h"

#include <fmt/format.h>
#include <sys/personality.h>

#include <algorithm>
#include <cmath>
#include <filesystem>
#include <fstream>
#include <memory>
#include <optional>
#include <stdexcept>
#include <utility>

#include "harness/model/platforms.h"
#include "harness/pairing/benchmark_loop.h"
#include "harness/pairing/exclusive_runs.h"

namespace harness {
namespace {

constexpr const char* marked_function = "swarmperf_batch";  // docs/suite-protocol.md
constexpr double wanted_s = 0.001;
constexpr double least_time_s = 0.05;  // of Google Benchmark's last try, under the counter

bool is_command(const Arm& arm) { return arm.suite.kind == SuiteKind::command; }
// Of a suite that declares nothing it is taken for granted; what is none shows no loop.
bool is_google_benchmark(const Arm& arm) { return !is_command(arm) && !arm.listing.declared; }

Extent extent_of(const Arm& arm) {
  if (is_command(arm)) return {};
  return is_google_benchmark(arm) ? benchmark_loop() : Extent{.inside = marked_function, .from = "", .until = ""};
}

LaunchRequest request_for(const Arm& arm, const Benchmark& benchmark, std::int64_t operations) {
  LaunchRequest request;
  request.benchmarks = {benchmark};
  request.lane_arguments = arm.lane_arguments;
  request.iterations = operations;
  request.min_time_s = least_time_s;
  return request;
}

// A launch, and the files that the counter writes.
struct CountingLaunch {
  CountingLaunch(const Arm& its_arm, const Benchmark& benchmark, std::int64_t operations)
      : arm(its_arm), launch(arm.suite, arm.listing, request_for(arm, benchmark, operations)), file(temporary_file()) {}
  CountingLaunch(const CountingLaunch&) = delete;
  CountingLaunch& operator=(const CountingLaunch&) = delete;
  ~CountingLaunch() {
    std::error_code none;
    for (const std::string& each : written(extent_of(arm), file)) std::filesystem::remove(each, none);
    std::filesystem::remove(file, none);
  }
  const Arm& arm;
  PreparedLaunch launch;
  std::string file;
};

std::vector<std::pair<const Arm*, const Benchmark*>> sides_of(const Task& task) {
  std::vector<std::pair<const Arm*, const Benchmark*>> sides = {{task.base_arm, &task.base}};
  if (task.head_arm != nullptr) sides.emplace_back(task.head_arm, &task.head);
  return sides;
}

Counts read(const std::string& file) {
  std::ifstream written(file);
  return read_counts(written);
}

// What one operation cost, of a launch that did so many.
Counts counts_of(const CountingLaunch& counted, const Benchmark& benchmark, std::int64_t operations) {
  const std::vector<std::string> files = written(extent_of(counted.arm), counted.file);
  if (files.empty()) {
    throw std::runtime_error(
        "valgrind cannot see where its loop starts and ends: it is not a Google Benchmark executable, or the library "
        "has no symbols");
  }
  const Counts last = read(files.back());
  if (!is_google_benchmark(counted.arm)) return per_operation(last, operations);
  const bool is_tried = files.size() > 1 && benchmark.name.find("/iterations:") == std::string::npos;
  return per_iteration(is_tried ? std::optional(read(files.front())) : std::nullopt, last, operations);
}

Sample sample_of(Series timed, const char* metric, std::int64_t operations, double value) {
  Sample sample;
  sample.series = std::move(timed);
  sample.series.metric = sample.series.unit = metric;
  sample.series.better = Better::less;
  sample.series.kind = MetricKind::count;
  sample.series.mode = Mode::insn;
  sample.series.exact = sample.series.judged = true;
  sample.series.primary = false;
  sample.iterations = operations;
  sample.values = {value};
  return sample;
}

// Puts counts in the place of times, which mean nothing under the counter.
CountedLaunch with_counts(Launch launch, const CountingLaunch& counted, const Benchmark& benchmark) {
  launch.mode = Mode::insn;
  launch.peak_rss_bytes = 0;  // the counter's, not the program's
  if (!launch.failure.empty()) return {std::move(launch), {}};
  const Sample timed = launch.samples.at(0);
  launch.samples.clear();
  try {
    if (launch.has_medians)
      throw std::runtime_error("it reports aggregates only, so the number of iterations is unknown");
    Counts one = counts_of(counted, benchmark, timed.iterations);
    launch.samples.push_back(sample_of(timed.series, counted_metrics[0], timed.iterations, one.instructions));
    launch.samples.push_back(sample_of(timed.series, counted_metrics[1], timed.iterations, one.allocations));
    return {std::move(launch), std::move(one)};
  } catch (const std::runtime_error& error) {
    launch.failure = error.what();
    return {std::move(launch), {}};
  }
}

// While this exists, this thread's children start without address randomisation, if the system allows that. Otherwise
// a current Google Benchmark would start itself again to turn it off, and valgrind wouldn't follow.
class FixedAddresses {
 public:
  FixedAddresses() : before_(personality(0xffffffff)) {
    if (before_ != -1) personality(unsigned(before_) | ADDR_NO_RANDOMIZE);
  }
  FixedAddresses(const FixedAddresses&) = delete;
  FixedAddresses& operator=(const FixedAddresses&) = delete;
  ~FixedAddresses() {
    if (before_ != -1) personality(unsigned(before_));
  }

 private:
  int before_;
};

std::vector<CountedLaunch> count_at_once(const std::vector<std::pair<const Arm*, const Benchmark*>>& sides,
                                         std::int64_t operations, Misses misses, double limit_s) {
  std::vector<std::unique_ptr<CountingLaunch>> all;
  std::vector<Command> commands;
  std::vector<Limits> limits;
  for (const auto& [arm, benchmark] : sides) {
    all.push_back(std::make_unique<CountingLaunch>(*arm, *benchmark, operations));
    commands.push_back(all.back()->launch.command());
    commands.back().added["LD_BIND_NOW"] = "1";  // else the first call of a library's function looks it up inside
    commands.back().arguments = counted(commands.back().arguments, extent_of(*arm), all.back()->file, misses);
    limits.push_back(all.back()->launch.limits());
    limits.back().seconds = std::min(limits.back().seconds, limit_s);
    limits.back().watched_file.clear();
  }
  const FixedAddresses fixed_addresses;
  const std::vector<Outcome> outcomes = run_all(commands, limits);
  std::vector<CountedLaunch> launches;
  for (std::size_t side = 0; side < all.size(); ++side)
    launches.push_back(with_counts(all[side]->launch.finish(outcomes[side]), *all[side], *sides[side].second));
  return launches;
}

}  // namespace

std::string uncountable(const Task& task) {
  for (const auto& [arm, benchmark] : sides_of(task)) {
    if (is_command(*arm)) continue;
    if (arm->suite.kind != SuiteKind::benchmark)
      return fmt::format("valgrind cannot see what suites of kind = \"{}\" time", arm->suite.kind.text());
    if (!benchmark->twin) return "it uses threads or the wall clock";
    if (!is_native_platform(arm->listing.lane)) return arm->listing.lane + " is not native code";
    if (arm->listing.lane == avx512_platform) return "valgrind does not support AVX-512";
    if (!is_google_benchmark(*arm) && !(arm->listing.fixed_iterations && arm->listing.marks_batches)) {
      return "its suite does not mark what it times, as the suite protocol describes";
    }
  }
  return "";
}

std::int64_t counted_operations(const Task& task, const Effort& effort) {
  return std::max<std::int64_t>(1, std::llround(double(task.iterations) * wanted_s / effort.batch_s));
}

std::vector<CountedLaunch> launch_counted(const Task& task, std::int64_t round, std::int64_t operations, Misses misses,
                                          double limit_s) {
  const auto sides = sides_of(task);
  std::vector<CountedLaunch> launches;
  if (!needs_exclusive_run(task)) launches = count_at_once(sides, operations, misses, limit_s);
  if (launches.empty() || std::ranges::any_of(launches, has_collided, &CountedLaunch::launch)) {
    launches.clear();
    for (const auto& side : sides) launches.push_back(std::move(count_at_once({side}, operations, misses, limit_s)[0]));
  }
  for (std::size_t side = 0; side < launches.size(); ++side) {
    Launch& launch = launches[side].launch;
    launch.round = round;
    launch.side = sides.size() == 1 ? Side::solo : side == 0 ? Side::base : Side::head;
    launch.slot = int(side);
  }
  return launches;
}

}  // namespace harness
