#include "harness/process/memory/allocation_counter.h"

#include <algorithm>
#include <fstream>
#include <nlohmann/json.hpp>
#include <utility>

#include "harness/model/memory_metrics.h"
#include "harness/process/adapter.h"

namespace harness {
namespace {

std::vector<AllocationCounter>& registered_counters() {
  static std::vector<AllocationCounter> counters;
  return counters;
}

std::string hook_job_path(const CountingJob& job) { return job.folder + "/operations"; }

}  // namespace

AllocationCount AllocationCount::none_because(Problem problem, std::string why) {
  return {.problem = problem, .why = std::move(why)};
}

AllocationCounterRegistration::AllocationCounterRegistration(AllocationCounter counter) {
  registered_counters().push_back(std::move(counter));
}

const AllocationCounter* allocation_counter_of(SuiteKind kind) {
  const auto found = std::ranges::find(registered_counters(), kind, &AllocationCounter::kind);
  return found == registered_counters().end() ? nullptr : &*found;
}

void replace_option(Command& command, const std::string& name, const std::string& value, char joint) {
  std::vector<std::string>& arguments = command.arguments;
  const std::string prefix = name + "=";
  for (std::size_t i = 0; i < arguments.size(); ++i) {
    if (arguments[i].starts_with(prefix)) arguments[i] = prefix + value;
    if (arguments[i] == name && i + 1 < arguments.size()) arguments[++i] = value;
  }
  add_option(command, name, value, joint);
}

void ask_hook_to_count(const CountingJob& job, Command& command) {
  std::ofstream file(hook_job_path(job));
  for (std::size_t i = 0; i < job.benchmarks.size(); ++i)
    file << job.operations[i] << ' ' << job.benchmarks[i].suite_name << '\n';
  command.added["SWARMPERF_ALLOCATIONS"] = hook_job_path(job);
  if (job.finds_functions) command.added["SWARMPERF_ALLOCATING_FUNCTIONS"] = "1";
}

std::vector<AllocationCount> counts_from_hook(const CountingJob& job) {
  using Problem = AllocationCount::Problem;
  std::vector<AllocationCount> counts(
      job.benchmarks.size(), AllocationCount::none_because(Problem::unsupported, "its tool runs it in another way"));
  std::ifstream file(hook_job_path(job) + ".counts");
  for (std::string line; std::getline(file, line);) {
    const nlohmann::json result = nlohmann::json::parse(line, nullptr, false);
    if (!result.is_object()) continue;
    const auto found = std::ranges::find(job.benchmarks, result.value("name", ""), &Benchmark::suite_name);
    if (found == job.benchmarks.end()) continue;
    const auto i = std::size_t(found - job.benchmarks.begin());
    if (result.contains("error")) {
      counts[i] = AllocationCount::none_because(Problem::failed, result.value("error", ""));
      continue;
    }
    counts[i] = {.calls = result.value("calls", 0.0),
                 .bytes = result.value("bytes", 0.0),
                 .operations = double(job.operations[i]),
                 .calls_by_function = result.value("functions", std::map<std::string, double>())};
    HeapReport& heap = counts[i].heap;
    heap = {.blind_spot = result.value("blind_spot", ""), .is_out_of_files = result.value("out_of_files", false)};
    const nlohmann::json figures = result.value("heap", nlohmann::json::object());
    for (const auto& [metric, one] : figures.items()) {
      heap.figures[metric] = {one.value("bytes", 0.0), one.value("operations", 1.0), one.value("error_bytes", 0.0),
                              parse_retaining_stacks(one.value("stacks", nlohmann::json()).dump())};
    }
  }
  return counts;
}

std::vector<RetainingStack> parse_retaining_stacks(const std::string& text) {
  std::vector<RetainingStack> stacks;
  const nlohmann::json all = nlohmann::json::parse(text, nullptr, false);
  if (!all.is_array()) return stacks;
  for (const nlohmann::json& stack : all) stacks.push_back({.bytes = stack.at("bytes"), .lines = stack.at("lines")});
  return stacks;
}

AllocationCount reported_retention(const Launch& launch) {
  constexpr double v8_error_bytes = 16 << 10;
  constexpr double resident_error_bytes = 8 << 20;  // V8's compiler and the heaps of workers grow in steps.
  AllocationCount count;
  for (const Sample& sample : launch.samples) {
    const std::string& metric = sample.series.metric;
    const double operations = double(sample.iterations) * double(launch.samples[0].values.size());
    if (metric == peak_metric) count.heap.figures[metric] = {sample.values.back()};
    if (metric == resident_growth)
      count.heap.figures[metric] = {sample.values.back(), operations, resident_error_bytes};
    if (const auto kind = std::ranges::find(leak_kinds, metric, &LeakKind::metric); kind != leak_kinds.end())
      count.heap.figures[metric] = {sample.values.back(), operations, kind->is_bytes() ? v8_error_bytes : 0};
  }
  return count;
}

}  // namespace harness
