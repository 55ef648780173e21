#include "harness/record/job_launches.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <utility>

#include "harness/model/platforms.h"

namespace harness {
namespace {

constexpr double job_batch_s = 0.005;
constexpr double first_batch_s = 0.01;  // the only batch of a benchmark's first launch
constexpr std::int64_t batches_in_shared_process = 5, batches_in_own_process = 6, min_batches = 3;
// Starting a browser costs seconds, so more batches narrow an interval more cheaply than more processes.
constexpr std::int64_t batches_with_browser = 15;
constexpr double self_sufficient_operation_s = 0.5;  // an operation this long needn't be repeated

// The suite finds the number of iterations itself, because the number differs between the benchmarks of a process.
Task for_shared_process(Task task, const RoundJob& job) {
  task.batches = job.is_brief ? 1 : batches_in_shared_process;
  task.min_time_s = job.is_brief ? first_batch_s : job_batch_s;
  return task;
}

Task for_own_process(Task task, double operation_s) {
  task.batches = 1;
  task.min_time_s = first_batch_s;
  if (operation_s == 0) {
    // Threads under Node take seconds to warm up, so the first launch has the usual shape of a later one, and may
    // count.
    const Listing& listing = task.base_arm->listing;
    if (!is_native_platform(listing.lane) && listing.fixed_iterations && !task.base.single_threaded &&
        !task.base.metrics.empty()) {
      task.iterations = 1;
      task.batches = min_batches;
    }
    return task;
  }
  task.min_time_s = job_batch_s;
  if (task.base_arm->listing.fixed_iterations)
    task.iterations = std::max<std::int64_t>(1, std::llround(job_batch_s / operation_s));
  // Metrics may add up over the batches, so a benchmark with metrics gets as many batches as in any other run.
  const double long_s = task.base.metrics.empty() ? 0.1 : self_sufficient_operation_s;
  const std::int64_t batches_that_fit =
      std::llround(job_batch_s * double(batches_in_own_process) / std::max(job_batch_s, operation_s));
  task.batches = operation_s >= long_s ? 1 : std::max(min_batches, batches_that_fit);
  return task;
}

JobLaunch launch_in_own_process(std::size_t position, const RoundTask& t, Launcher& launcher, Random& random) {
  if (!t.is_on_request) return {position, launcher.alone(t.task, 0, random, {})};
  const Task task = for_own_process(t.task, t.operation_s);
  JobLaunch result{position, launcher.alone(task, 0, random, {})};
  const Launch& launch = result.launch;
  if (t.operation_s > 0 || !launch.failure.empty() || can_count_as_launch(launch)) return result;
  const double operation_s = launch.samples.front().values.back();
  const Task next = for_own_process(t.task, operation_s);
  result.is_trial =
      operation_s < self_sufficient_operation_s && (next.iterations != task.iterations || next.batches != task.batches);
  return result;
}

std::vector<const Task*> addresses_of_tasks(const std::vector<Task>& tasks) {
  std::vector<const Task*> addresses;
  addresses.reserve(tasks.size());
  for (const Task& task : tasks) addresses.push_back(&task);
  return addresses;
}

// If one benchmark fails, its suite exits with an error, but the other benchmarks' values are still valid.
void keep_values_of_other_benchmarks(std::vector<Launch>& process_launches) {
  const auto has_own_failure = [](const Launch& launch) { return launch.samples.empty() && !launch.skipped; };
  if (process_launches[0].exit <= 0 || std::ranges::none_of(process_launches, has_own_failure)) return;
  for (Launch& launch : process_launches) {
    if (launch.samples.empty()) continue;
    launch.failure.clear();
    launch.exit = 0;
  }
}

std::vector<JobLaunch> launch_in_one_process(const RoundJob& job, std::span<const RoundTask> tasks, Launcher& launcher,
                                             Random& random) {
  std::vector<Task> group;
  group.reserve(job.first.size());
  for (const std::size_t i : job.first) group.push_back(for_shared_process(tasks[i].task, job));
  std::vector<Launch> launches = launcher.alone_together(addresses_of_tasks(group), random);
  keep_values_of_other_benchmarks(launches);
  std::vector<JobLaunch> results;
  for (std::size_t i = 0; i < group.size(); ++i) {
    const auto has_same_name = [&](const Task& other) { return other.base.name == group[i].base.name; };
    if (std::ranges::count_if(group, has_same_name) > 1) launches[i].pairing = Pairing::alternate;
    results.push_back({job.first[i], std::move(launches[i])});
  }
  return results;
}

std::vector<JobLaunch> launch_in_lockstep(const RoundJob& job, std::span<const RoundTask> tasks, Launcher& launcher,
                                          Random& random) {
  std::vector<Task> group;
  for (std::size_t i = 0; i < job.first.size(); ++i) {
    Task& task = group.emplace_back(for_shared_process(tasks[job.first[i]].task, job));
    task.head = tasks[job.second[i]].task.base;
    task.head_arm = tasks[job.second[i]].task.base_arm;
    task.pairing = Pairing::lockstep;
    if (is_browser_platform(task.base_arm->listing.lane) || is_browser_platform(task.head_arm->listing.lane))
      task.batches = batches_with_browser;
  }
  std::array<std::vector<Launch>, 2> sides;
  for (std::array<Launch, 2>& pair : launcher.pair_together(addresses_of_tasks(group), random, {})) {
    sides[0].push_back(std::move(pair[0]));
    sides[1].push_back(std::move(pair[1]));
  }
  std::vector<JobLaunch> results;
  for (const std::size_t side : {0U, 1U}) {
    keep_values_of_other_benchmarks(sides[side]);
    for (std::size_t i = 0; i < group.size(); ++i) {
      sides[side][i].side = Side::solo;
      sides[side][i].pairing = Pairing::lockstep;
      results.push_back({(side == 0 ? job.first : job.second)[i], std::move(sides[side][i])});
    }
  }
  return results;
}

std::vector<JobLaunch> launch_in_own_processes(const RoundJob& job, std::span<const RoundTask> tasks,
                                               Launcher& launcher, Random& random) {
  std::vector<std::size_t> order = job.first;
  std::shuffle(order.begin(), order.end(), random);
  std::ranges::stable_sort(order, {}, [&](std::size_t i) { return tasks[i].x; });
  std::vector<JobLaunch> results;
  for (const std::size_t i : order) {
    results.push_back(launch_in_own_process(i, tasks[i], launcher, random));
    if (order.size() > 1) results.back().launch.pairing = Pairing::alternate;
  }
  return results;
}

std::vector<JobLaunch> calibrate_job(const RoundJob& job, std::span<const RoundTask> tasks, const JobContext& context) {
  std::vector<JobLaunch> results;
  std::vector<Task*> group;
  results.reserve(job.first.size());  // `group` points into it.
  group.reserve(job.first.size());
  for (const std::size_t i : job.first)
    group.push_back(&results.emplace_back(JobLaunch{i, {}}).calibrated.emplace(tasks[i].task));
  std::vector<Launch> launches = calibrate_together(group, context.effort, context.launcher, context.random);
  for (std::size_t i = 0; i < results.size(); ++i) results[i].launch = std::move(launches[i]);
  return results;
}

std::vector<JobLaunch> launch_as_calibrated(const RoundJob& job, std::span<const RoundTask> tasks,
                                            const JobContext& context) {
  std::vector<const Task*> group;
  group.reserve(job.first.size());
  for (const std::size_t i : job.first) group.push_back(&tasks[i].task);
  if (group.size() == 1) return {{job.first[0], context.launcher.alone(*group[0], context.round, context.random, {})}};
  std::vector<JobLaunch> results;
  for (Launch& launch : context.launcher.alone_together(group, context.random))
    results.push_back({job.first[results.size()], std::move(launch)});
  return results;
}

}  // namespace

bool can_count_as_launch(const Launch& calibration) {
  return calibration.failure.empty() && std::ranges::all_of(calibration.samples, [](const Sample& sample) {
           return !sample.series.judged || sample.series.exact || sample.series.metric == "time";
         });
}

std::vector<JobLaunch> launch_job(const RoundJob& job, std::span<const RoundTask> tasks, const JobContext& context) {
  if (job.method == JobMethod::calibration) return calibrate_job(job, tasks, context);
  if (job.method == JobMethod::own_processes)
    return launch_in_own_processes(job, tasks, context.launcher, context.random);
  std::vector<JobLaunch> results;
  if (job.method == JobMethod::as_calibrated) results = launch_as_calibrated(job, tasks, context);
  if (job.method == JobMethod::one_process)
    results = launch_in_one_process(job, tasks, context.launcher, context.random);
  if (job.method == JobMethod::lockstep) results = launch_in_lockstep(job, tasks, context.launcher, context.random);
  // One crash makes all benchmarks of a process fail, so each is launched again alone.
  for (JobLaunch& result : results) {
    if (results.size() > 1 && !result.launch.failure.empty() && !result.launch.skipped)
      result = launch_in_own_process(result.task, tasks[result.task], context.launcher, context.random);
  }
  return results;
}

}  // namespace harness
