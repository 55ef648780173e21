#include "harness/compare/memory/heap_runs.h"

#include <fmt/format.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <cmath>

#include "harness/compare/memory/allocation_counts.h"
#include "harness/compare/unmeasured_reasons.h"
#include "harness/config/module_sizes.h"
#include "harness/model/memory_metrics.h"
#include "harness/model/platforms.h"
#include "harness/pairing/call_cost.h"
#include "harness/pairing/groups.h"
#include "harness/process/protocol/emscripten.h"

namespace harness {
namespace {

// A program that ignores its errors survives without descriptors, and its leak would then look like a full pool.
std::string failure_of_heap_run(const CountedAllocations& counted) {
  return counted.count.heap.is_out_of_files ? "it has too many open files" : counted.launch.failure;
}

HeapRun checked_heap_run(const std::array<CountedAllocations, 2>& pair, const Task& task, double seconds) {
  HeapRun run{pair, seconds};
  for (const CountedAllocations& one : pair) {
    const std::string failure = failure_of_heap_run(one);
    if (!failure.empty() || !one.count.why.empty()) run.problem = failure.empty() ? one.count.why : failure;
  }
  if (run.problem.empty() && (pair[0].count.heap.figures.empty() || pair[1].count.heap.figures.empty()))
    run.problem = "its tool runs it in a way that hides its heap";
  // Counting slows a program down, so reaching the time limit doesn't count as a crash.
  const Launch& head = pair[1].launch;
  if (failure_of_heap_run(pair[0]).empty() && !failure_of_heap_run(pair[1]).empty() && !head.skipped &&
      1e-9 * double(head.elapsed_ns) < task.head_arm->suite.limit_s)
    run.obstacle = {VerdictKind::failed, "head: " + run.problem + " (in a run to look for leaks)"};
  return run;
}

}  // namespace

double max_leaked_bytes() {
  // Proving a leak takes two steps of 256 MB or more, and a small block takes twice its size.
  constexpr double enough_for_proof = 1.6e9;
  rlimit address_space = {RLIM_INFINITY, RLIM_INFINITY};
  getrlimit(RLIMIT_AS, &address_space);
  const double installed = double(sysconf(_SC_PHYS_PAGES)) * double(sysconf(_SC_PAGESIZE));
  return std::min({enough_for_proof, double(address_space.rlim_cur) / 2, installed / 4});  // Both versions run at once.
}

double HeapRun::longest_safe_run_s() const {
  constexpr double all_calls_factor = 3;  // A tool's warm-up leaks, too, but isn't counted.
  double largest_growth = 0;
  for (const CountedAllocations& one : pair) {
    double counted = 0;
    for (const auto& [metric, figure] : one.count.heap.figures) {
      const auto kind = std::ranges::find(leak_kinds, metric, &LeakKind::metric);
      const bool is_leaked_memory = metric == resident_growth || (kind != leak_kinds.end() && kind->is_bytes());
      if (is_leaked_memory) counted = std::max(counted, figure.bytes);
    }
    // A block that nobody touches takes no memory, and a large input doesn't grow.
    largest_growth = std::max(largest_growth, std::min(all_calls_factor * counted, double(one.launch.peak_rss_bytes)));
  }
  return largest_growth > 0 ? seconds * max_leaked_bytes() / largest_growth : HUGE_VAL;
}

Series WatchedBenchmark::series(const char* metric) const {
  Series series = series_of(task.head, task.head_arm->listing.lane);
  series.metric = metric;
  series.unit = series.metric.ends_with("bytes") ? "B" : "1";
  series.kind = MetricKind::count;  // A ratio couldn't describe a change from 0.
  series.better = Better::less;
  series.mode = Mode::insn;
  series.exact = series.judged = true;
  series.primary = false;
  return series;
}

double WatchedBenchmark::first_run_s() const {
  return std::max(stretched_run_s(task, gate::leak_run_seconds[0]), 2.1 * task.operation_s);
}

gate::Evidence WatchedBenchmark::unchecked_row(const char* metric, const std::string& why) const {
  return {.contrast = {series(metric), {}, {}},
          .obstacle = gate::Obstacle{VerdictKind::skipped, why, Unmeasured::not_counted}};
}

std::string why_heap_is_hidden(const Task& task) {
  for (const Arm* arm : {task.base_arm, task.head_arm}) {
    if (allocation_counter_of(arm->suite.kind) == nullptr || arm->suite.kind != task.base_arm->suite.kind)
      return fmt::format("swarmperf can't watch the heap of a suite of kind = \"{}\"", arm->suite.kind);
    if (runs_with_emscripten(arm->suite, arm->listing)) return "swarmperf can't watch the heap of a WebAssembly module";
    if (arm->listing.declared && !is_native_platform(arm->listing.lane) && !arm->listing.reports_retention)
      return "its suite doesn't report retained memory";
  }
  return "";
}

gate::Evidence counted_row(const Series& series, double base, double head, double unseen, gate::Call call,
                           double tolerance) {
  gate::Evidence row{.contrast = {series, {base}, {head}}, .tolerance = tolerance};
  row.judged.scale = stats::Scale::difference;
  row.judged.tolerance = tolerance * base;
  gate::Judgement& judgement = row.judged.judgement;
  judgement.estimate = head - base;
  judgement.lo = judgement.estimate - unseen;
  judgement.hi = judgement.estimate + unseen;
  judgement.call = call;
  return row;
}

HeapRunner::HeapRunner(const ComparisonContext& comparison, double limit_s)
    : context(comparison), end_(after(comparison.tools.launcher, limit_s)) {}

std::vector<WatchedBenchmark> HeapRunner::screen(std::span<const Task> calibrated) const {
  std::vector<WatchedBenchmark> all;
  for (const Task& task : calibrated) {
    if (is_size_suite(task.head_arm->suite)) continue;
    all.push_back(
        {task_for_counting(task, task.operation_s * task.pilot_ratio), {.problem = why_heap_is_hidden(task)}});
  }
  std::vector<WatchedBenchmark*> runnable;
  for (WatchedBenchmark& one : all) {
    if (!one.first_run.problem.empty()) continue;
    // A native tool's single batch can't be told apart from those of other benchmarks.
    const Arm& arm = *one.task.base_arm;
    const bool has_unequal_speeds =
        one.task.equal_calls && chooses_operations(one.task) && std::abs(one.task.equal_calls->time_ratio - 1) > 0.1;
    const bool needs_own_time = has_unequal_speeds || one.task.call_cost.untimed_s > 0;
    const bool can_share = arm.suite.kind != SuiteKind::benchmark && !needs_own_time &&
                           allocation_counter_of(arm.suite.kind)->takes_several(arm.suite, arm.listing);
    one.task.grouping = can_share ? Grouping::if_start_is_slow : Grouping::never;
    runnable.push_back(&one);
  }
  const auto groups = groups_of(runnable, [](const WatchedBenchmark* one) -> const Task& { return one->task; });
  for (std::size_t done = 0; done < groups.size(); ++done) {
    std::vector<const Task*> tasks;
    for (const std::size_t i : groups[done]) tasks.push_back(&runnable[i]->task);
    context.tools.listener.show(double(done) / double(groups.size()), HUGE_VAL, "memory of " + tasks[0]->head.name);
    const bool is_in_time = done == 0 || has_time();
    const auto together =
        is_in_time && tasks.size() > 1 ? launch(tasks, gate::leak_run_seconds[0]) : std::vector<HeapRun>();
    for (std::size_t i = 0; i < tasks.size(); ++i) {
      WatchedBenchmark& one = *runnable[groups[done][i]];
      if (!is_in_time) {
        one.first_run = {.problem = "time ran out", .obstacle = not_in_time()};
      } else if (together.empty() || !together[i].problem.empty()) {  // A neighbour may be to blame.
        one.first_run = run(one.task, one.first_run_s());
      } else {
        one.first_run = together[i];
        one.first_run.seconds = one.first_run_s();  // Even a slow benchmark has done two operations.
      }
    }
  }
  return all;
}

HeapRun HeapRunner::run(const Task& task, double seconds) const {
  const HeapRun first = launch({&task}, seconds)[0];
  return first.has_head_crashed() ? launch({&task}, seconds)[0] : first;  // The old version may be just as flaky.
}

RetainingLine HeapRunner::find_line(const WatchedBenchmark& benchmark, const char* metric) const {
  auto [base, head] = launch({&benchmark.task}, benchmark.first_run_s(), true)[0].pair;
  if (!base.count.heap.figures.contains(metric)) return {};
  return find_retaining_line(base.count.heap.figures[metric], head.count.heap.figures[metric], context.sides);
}

void HeapRunner::store(const Series& series, std::span<const HeapRun> runs) const {
  std::vector<Launch> launches;
  for (const HeapRun& one : runs) {
    const std::optional<gate::LeakRun> figures = leak_run_of(one.pair, series.metric.c_str());
    if (!figures) continue;
    for (const gate::HeapGrowth& growth : *figures) {
      Launch stored;
      stored.round = std::int64_t(launches.size() / 2);
      stored.slot = int(launches.size() % 2);
      stored.side = stored.slot == 0 ? Side::base : Side::head;
      stored.mode = Mode::insn;
      stored.impl = series.impl;
      stored.lane = series.lane;
      stored.benchmarks = {series.benchmark};
      stored.samples = {{series, std::llround(growth.operations), {growth.bytes / growth.operations}}};
      set_aside(stored, Aside::apart, "a run to watch the heap");
      launches.push_back(std::move(stored));
    }
  }
  context.tools.store.add(context.session.id(), launches);
}

std::vector<HeapRun> HeapRunner::launch(std::vector<const Task*> group, double seconds, bool finds_line) const {
  return watch_heaps(std::move(group), seconds, context.tools.launcher, context.random, finds_line);
}

std::vector<HeapRun> watch_heaps(std::vector<const Task*> group, double seconds, Launcher& launcher, Random& random,
                                 bool finds_line) {
  AllocationRound round = new_allocation_round(launcher, random);
  round.tasks = std::move(group);
  round.finds_functions = finds_line;
  round.retention_s = seconds;
  launcher.untimed_places().at(0)->count_allocations(round);
  round.results.resize(round.tasks.size());
  std::vector<HeapRun> runs;
  runs.reserve(round.tasks.size());
  for (std::size_t i = 0; i < round.tasks.size(); ++i)
    runs.push_back(checked_heap_run(round.results[i], *round.tasks[i], seconds));
  return runs;
}

}  // namespace harness
