#include "harness/pairing/plain_pair.h"

#include <algorithm>
#include <utility>

#include "harness/pairing/batch_length.h"
#include "harness/pairing/call_cost.h"
#include "harness/process/adapter.h"
#include "harness/process/language.h"
#include "harness/process/protocol/runtime_traits.h"

namespace harness {
namespace {

constexpr double max_own_length_s = 5;

std::size_t position_in_order(const Task& task) {
  const auto name_of = [](const std::array<Benchmark, 2>& both) -> const std::string& { return both[0].suite_name; };
  const auto& all = task.order->benchmarks;
  return std::size_t(std::ranges::find(all, task.base.suite_name, name_of) - all.begin());
}

}  // namespace

double own_length_limit_s(const Arm& arm) {
  const SuiteSpec& suite = arm.suite;
  if (suite.has_explicit_long_run || arm.listing.fixed_iterations || is_whole_program(suite.kind)) return 0;
  return std::min(max_own_length_s, long_run_limit_fraction * suite.limit_s);
}

double usual_plain_run_s(const Arm& arm) {
  return std::max(arm.suite.long_run_s, std::min(default_run_s(arm.suite.kind), own_length_limit_s(arm)));
}

bool has_brief_plain_runs(const Arm& arm) { return default_run_s(arm.suite.kind) == 0; }

void ask_for_full_length(const Arm& arm, LaunchRequest& request) {
  request.is_plain = true;
  request.min_time_s = min_time_for(arm.suite, arm.suite.long_run_s);
  request.own_length_limit_s = has_brief_plain_runs(arm) ? 0 : own_length_limit_s(arm);
}

std::string process_of(const Arm& arm, const Benchmark& benchmark) {
  const SuiteKind kind = arm.suite.kind;
  if (!arm.listing.takes_several || tool_of(kind).isolates_benchmarks) return benchmark.suite_name;
  const bool has_parts = kind != SuiteKind::benchmark && !is_whole_program(kind) && adapter_of(kind).part_of;
  return has_parts ? adapter_of(kind).part_of(benchmark.suite_name) : "";
}

Task as_plain_pair(Task usual, std::shared_ptr<const SuiteOrder> order) {
  const Arm& arm = *usual.base_arm;
  Task task = std::move(usual);
  if (!is_whole_program(arm.suite.kind)) {
    task.iterations = 0;
    task = as_plain_run(std::move(task), std::min(arm.suite.long_run_s, long_run_limit_fraction * arm.suite.limit_s));
    task.measured_s = std::max(usual_plain_run_s(arm), task.operation_s);
  }
  task.is_long = true;
  task.pairing = Pairing::alternate;
  task.order = std::move(order);
  return task;
}

void ask_for_plain_run(std::span<const Task* const> tasks, bool is_head, LaunchRequest& request) {
  const SuiteOrder& order = *tasks[0]->order;
  const Arm& arm = is_head ? *tasks[0]->head_arm : *tasks[0]->base_arm;
  request.benchmarks.clear();
  for (const Task* task : tasks) {
    const std::size_t position = position_in_order(*task);
    while (request.benchmarks.size() <= position)
      request.benchmarks.push_back(order.benchmarks.at(request.benchmarks.size())[is_head]);
    request.benchmarks[position] = is_head ? task->head : task->base;  // It may be judged by another clock by now.
  }
  request.min_time_s = tasks[0]->min_time_s;
  request.own_length_limit_s = own_length_limit_s(*tasks[0]->base_arm);
  request.is_in_suite_order = true;
  // On a busy machine, the time that a version waits for a core would be most of the noise.
  const bool is_google_benchmark = arm.suite.kind == SuiteKind::benchmark;
  request.compares_clocks = order.is_single_threaded && is_google_benchmark;
  request.leaves_out_waiting = order.is_single_threaded && !is_google_benchmark;
}

std::vector<Launch> without_predecessors(std::span<const Task* const> tasks, std::vector<Launch> launches) {
  if (!tasks[0]->order) return launches;
  std::vector<Launch> own;
  own.reserve(tasks.size());
  for (const Task* task : tasks) own.push_back(std::move(launches.at(position_in_order(*task))));
  return own;
}

}  // namespace harness
