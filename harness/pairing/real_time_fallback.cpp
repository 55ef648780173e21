#include "harness/pairing/real_time_fallback.h"

#include <algorithm>

#include "harness/pairing/pairs.h"
#include "harness/stats/summary.h"

namespace harness {
namespace {

// Calibration lasts only milliseconds, so it only detects benchmarks that wait a lot. The long run detects the rest.
constexpr double min_calibration_cpu_share = 0.85;
// The host of a virtual machine may take the core away for long enough to look like waiting, but rarely this many times
// in a row.
constexpr int max_clock_check_attempts = 3;

std::array<double, 2> cpu_shares_in(const CoreSharingCheck& sharing, std::size_t i) {
  return {cpu_share(sharing.base[i]), sharing.head.empty() ? 1 : cpu_share(sharing.head[i])};
}

bool shows_waiting(std::array<double, 2> shares) { return std::min(shares[0], shares[1]) < min_calibration_cpu_share; }

}  // namespace

bool may_need_real_time(const Task& task) {
  return task.head_arm != nullptr && task.base_arm->suite.kind == SuiteKind::benchmark &&
         task.base.clock == cpu_clock && std::ranges::none_of(task.base.metrics, &MetricInfo::primary);
}

double cpu_share(const Launch& launch) {
  if (!launch.failure.empty() || launch.samples.size() < 2) return 1;
  const Sample &cpu = launch.samples[0], &real = launch.samples[1];
  if (cpu.series.clock != cpu_clock || real.series.clock != wall_clock) return 1;
  return cpu_share(cpu.values, real.values);
}

bool has_waited_in_brief_run(const Launch& launch) {
  if (launch.samples.size() < 2 || launch.samples[1].series.metric != "time") return false;
  const double first_s = launch.samples[0].values.back(), second_s = launch.samples[1].values.back();
  return shows_waiting({first_s / second_s, second_s / first_s});
}

double ratio_of_times(const Launch& base, const Launch& head) {
  if (!base.failure.empty() || !head.failure.empty()) return 1;
  const Sample &base_sample = primary_sample(base), &head_sample = primary_sample(head);
  const double base_s = stats::median(base_sample.values), head_s = stats::median(head_sample.values);
  return base_sample.series.kind == MetricKind::time && base_s > 0 && head_s > 0 ? head_s / base_s : 1;
}

void judge_by_real_time(Task& task, std::array<double, 2> shares, NoSharingReason reason) {
  task.base.clock = task.head.clock = wall_clock;
  task.cpu_shares = shares;
  task.compares_clocks = false;
  if (reason == NoSharingReason::nothing && !task.base_arm->listing.loads_libraries)
    reason = NoSharingReason::not_loaded;
  if (task.turns_for == NoSharingReason::nothing) task.turns_for = reason;
  if (task.turns_for == NoSharingReason::several_threads) task.base.single_threaded = task.head.single_threaded = false;
  if (task.pairing == Pairing::twin) task.pairing = best_pairing(task);
}

std::vector<Launch> choose_clocks(std::span<Task* const> tasks, Launcher& launcher, Random& random) {
  const std::vector<const Task*> const_tasks(tasks.begin(), tasks.end());
  std::vector<bool> waits(tasks.size(), true);
  CoreSharingCheck sharing;
  for (int i = 0; i < max_clock_check_attempts && std::ranges::count(waits, true) > 0; ++i) {
    sharing = launcher.try_sharing(const_tasks, random);
    for (std::size_t j = 0; j < tasks.size(); ++j)
      waits[j] = waits[j] && !sharing.base.empty() && shows_waiting(cpu_shares_in(sharing, j));
  }
  // Threads are detected per process. If no benchmark waits for the threads, they may belong to any of the benchmarks.
  const bool all_may_use_threads =
      sharing.why == NoSharingReason::several_threads && std::ranges::count(waits, true) == 0;
  for (std::size_t i = 0; i < tasks.size(); ++i) {
    Task& task = *tasks[i];
    // Twins without a working clock would count each other's time.
    task.compares_clocks = sharing.why != NoSharingReason::wrong_clock && !sharing.base.empty();
    if (sharing.base.empty()) continue;
    const std::array<double, 2> shares = cpu_shares_in(sharing, i);
    if (!sharing.head.empty())
      task.pilot_ratio = ratio_of_times(sharing.base[i], sharing.head[i]) * shares[0] / shares[1];
    if (!waits[i] && !all_may_use_threads) continue;
    judge_by_real_time(task, shares, sharing.why);
    // Calibration chooses the batches from the first sample, so convert that to real time.
    if (sharing.base[i].failure.empty()) sharing.base[i].samples[0].values.back() /= shares[0];
  }
  return std::move(sharing.base);
}

}  // namespace harness
