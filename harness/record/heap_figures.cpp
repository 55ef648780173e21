#include "harness/record/heap_figures.h"

#include <algorithm>
#include <cmath>

#include "harness/compare/memory/allocation_counts.h"
#include "harness/compare/memory/outside_memory.h"
#include "harness/gate/call_peak_rule.h"
#include "harness/model/memory_metrics.h"
#include "harness/pairing/call_cost.h"
#include "harness/stats/summary.h"

namespace harness {
namespace {

// A round has two sides, so the commit takes both.
std::optional<Task> task_against_itself(Task task, std::span<const Launch> launches, Launcher& launcher,
                                        Random& random) {
  task.head = task.base;
  task.head_arm = task.base_arm;
  if (task.base.impl != own_impl || task.base.is_fresh_process || !why_heap_is_hidden(task).empty())
    return std::nullopt;
  const Launch* timed = nullptr;
  for (const Launch& launch : launches) {
    if (launch.impl != own_impl || launch.lane != task.base_arm->listing.lane || !launch.failure.empty()) continue;
    for (const Sample& sample : launch.samples) {
      if (sample.series.benchmark != task.base.name) continue;
      if (is_heap_metric(sample.series)) return std::nullopt;
      if (sample.series.metric != "time") continue;
      task.operation_s = std::max(task.operation_s, stats::median(sample.values));
      if (launch.benchmarks.size() == 1) timed = &launch;
    }
  }
  task.pairing = best_pairing(task);
  if (timed != nullptr) task.call_cost = probe_call_cost(task, *timed, launcher, random);
  task.iterations = task.base_arm->listing.fixed_iterations ? 1 : 0;
  return task.operation_s > 0 ? std::optional(task_for_counting(task, task.operation_s)) : std::nullopt;
}

// Returns what a call leaves behind, without what the shorter run has shown to be a one-time cost.
double growth_of_call(const std::optional<gate::LeakRun>& shorter, const std::optional<gate::LeakRun>& longer) {
  if (!shorter || !longer) return 0;
  const gate::HeapGrowth &first = (*shorter)[1], &second = (*longer)[1];
  const double bytes = second.bytes - first.bytes, calls = second.operations - first.operations;
  return bytes > second.error_bytes + 1 && calls > 0 ? bytes / calls : 0;
}

std::vector<Sample> leak_samples(const WatchedBenchmark& benchmark, Launcher& launcher, Random& random) {
  HeapRun first = benchmark.first_run;
  const auto has_grown = [](const std::optional<gate::LeakRun>& run) {
    return run && gate::needs_second_run({&*run, 1});
  };
  const bool needs_longer =
      has_grown(outside_growth(first)) || std::ranges::any_of(leak_kinds, [&](const LeakKind& kind) {
        return has_grown(leak_run_of(first.pair, kind.metric));
      });
  const double longer_s =
      std::min(first.seconds * gate::leak_run_seconds[1] / gate::leak_run_seconds[0], first.longest_safe_run_s());
  // The growth between two runs is the same if the second is the shorter one.
  const double second_s = longer_s >= 2 * first.seconds ? longer_s : first.seconds / 2;
  HeapRun longer = needs_longer ? watch_heaps({&benchmark.task}, second_s, launcher, random)[0] : first;
  if (longer.seconds < first.seconds && longer.problem.empty()) std::swap(first, longer);
  std::vector<Sample> samples;
  for (const LeakKind& kind : leak_kinds) {
    const std::optional<gate::LeakRun> shorter = leak_run_of(first.pair, kind.metric);
    if (!shorter) continue;
    // A leak of files or threads may crash the longer run.
    double growth = longer.problem.empty() ? growth_of_call(shorter, leak_run_of(longer.pair, kind.metric))
                                           : std::max(0.0, (*shorter)[1].bytes / (*shorter)[1].operations);
    if (&kind == &leak_kinds.back()) growth += growth_of_call(outside_growth(first), outside_growth(longer));
    samples.push_back({benchmark.series(kind.metric), 1, {growth}});
  }
  return samples;
}

}  // namespace

void record_heap_figures(std::span<const Task> tasks, std::span<const Word<Metric>> metrics, std::int64_t session,
                         Tools& tools, Random& random) {
  if (!watches_heap(metrics)) return;
  const std::vector<Launch> timed = tools.store.launches(session);
  for (const Task& each : tasks) {
    const std::optional<Task> task = task_against_itself(each, timed, tools.launcher, random);
    if (!task) continue;
    WatchedBenchmark benchmark{*task};
    benchmark.first_run = watch_heaps({&*task}, benchmark.first_run_s(), tools.launcher, random)[0];
    if (!benchmark.first_run.problem.empty()) {
      tools.listener.say("note: the memory of " + task->base.name + " wasn't measured: " + benchmark.first_run.problem);
      continue;
    }
    Launch launch;
    launch.mode = Mode::insn;
    launch.lane = task->base_arm->listing.lane;
    launch.benchmarks = {task->base.name};
    if (measures_memory(metrics)) launch.samples = leak_samples(benchmark, tools.launcher, random);
    if (const auto peaks = leak_run_of(benchmark.first_run.pair, peak_metric);
        peaks && has_metric(metrics, Metric::peak)) {
      const double outside = outside_peaks(benchmark.first_run).value_or(std::array{0.0, 0.0})[1];
      launch.samples.push_back(
          {benchmark.series(peak_metric),
           1,
           {std::round((*peaks)[1].bytes + (outside >= gate::least_outside_change_bytes ? outside : 0))}});
    }
    if (!launch.samples.empty()) tools.store.add(session, std::span(&launch, 1));
  }
}

}  // namespace harness
