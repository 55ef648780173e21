#include "harness/pairing/launcher.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include <algorithm>
#include <cmath>
#include <future>
#include <utility>

#include "harness/model/platforms.h"
#include "harness/pairing/alignment_parts.h"
#include "harness/pairing/batch_length.h"
#include "harness/pairing/call_cost.h"
#include "harness/pairing/equal_calls.h"
#include "harness/pairing/exclusive_runs.h"
#include "harness/pairing/groups.h"
#include "harness/pairing/long_slices.h"
#include "harness/pairing/overlap.h"
#include "harness/pairing/pairs.h"
#include "harness/pairing/plain_pair.h"
#include "harness/pairing/real_time_fallback.h"
#include "harness/pairing/server_turns.h"
#include "harness/pairing/short_slices.h"
#include "harness/pairing/side_by_side.h"
#include "harness/process/clocks/shared_core.h"
#include "harness/process/clocks/timed_parts.h"
#include "harness/process/language.h"
#include "harness/process/machine/background_load.h"
#include "harness/process/machine/machine.h"
#include "harness/process/protocol/runtime_traits.h"
#include "harness/process/starting/pipe.h"
#include "harness/stats/summary.h"
#include "harness/support/error.h"

namespace harness {
namespace {

constexpr double calibration_time_s = 0.01;
constexpr std::int64_t min_batches_per_launch = 3;
constexpr std::int64_t third_party_batches = 3;  // for a suite that chooses its own iterations
constexpr double slow_preparation_s = 0.3;       // three times as long as a launch measures
constexpr double min_start_for_parallel_checks_s = 1;
// In a long pair, shorter turns would distort code that's full of branches, and longer ones would meet different noise.
constexpr double long_turn_s = 0.04, min_long_turns = 10;

// Threaded work needs all cores. Single-threaded work on the wall clock is pinned, or it would migrate between cores.
bool has_own_core(const Task& task, bool is_head) {
  if (task.order) return false;
  const Benchmark& benchmark = is_head ? task.head : task.base;
  const Arm& arm = is_head ? *task.head_arm : *task.base_arm;
  return benchmark.clock != wall_clock || task.pairing == Pairing::twin ||
         (task.pairing == Pairing::lockstep && benchmark.single_threaded && !arm.listing.pins_threads);
}

// A first call that initialises something can use up a short run by itself, and Google Benchmark would report that
// call.
bool needs_warm_up(const Task* task) {
  return task->is_plain && !task->is_long && task->prepared_s == 0 && task->operation_s < task->min_time_s;
}

LaunchRequest request_for(std::span<const Task* const> tasks, bool is_head, int core, Random& random,
                          std::optional<std::uint32_t> same_seed = {}) {
  const Task& task = *tasks[0];
  const Arm& arm = is_head ? *task.head_arm : *task.base_arm;
  LaunchRequest request;
  for (const Task* each : tasks) request.benchmarks.push_back(is_head ? each->head : each->base);
  request.lane_arguments = arm.lane_arguments;
  request.iterations = task.iterations;
  request.told_by_time = task.iterations > 0 && !arm.listing.fixed_iterations;
  request.batches = task.batches;
  if (tasks.size() > 1 && task.iterations > 0 && arm.listing.sweeps) {
    for (const Task* each : tasks) request.sweep.emplace_back(each->iterations, each->batches);
  }
  // Google Benchmark measures until its own clock has reached this time.
  request.min_time_s = task.min_time_s * (task.cpu_shares ? (*task.cpu_shares)[is_head] : 1);
  if (task.is_plain) {
    for (const Task* other : tasks.subspan(1)) request.min_time_s = std::max(request.min_time_s, other->min_time_s);
  }
  if (has_own_core(task, is_head)) request.core = core;
  request.seed = random() >> 1;
  request.same_seed = same_seed;
  request.is_head = is_head;
  request.is_plain = task.is_plain;
  request.has_long_run = task.is_plain && !task.is_long && arm.suite.long_run_s > 0;
  request.compares_clocks = task.compares_clocks && task.is_plain;
  request.warms_up =
      std::ranges::any_of(tasks, needs_warm_up) && std::ranges::none_of(request.benchmarks, has_fixed_iterations);
  if (task.order) ask_for_plain_run(tasks, is_head, request);
  ask_for_equal_calls(task, long_run_s(task), max_duration_ratio, request);
  // Use only a layout that LayoutDeck has assigned, because others may not be linked yet.
  if (task.held_layouts && !arm.suite.layouts.empty()) request.layout = (*task.held_layouts)[is_head];
  return request;
}

// Whether the suite behind this pipe is only waiting for its turn. A waiting suite reads the token, but a hung one
// doesn't. Writers aren't notified when a pipe is read, so this polls for a tenth of a second. This function is only
// called after a timeout.
bool is_waiting_for_turn(int read_end) {
  constexpr int polls = 20, poll_us = 5000;
  const int write_end = open(fmt::format("/proc/self/fd/{}", read_end).c_str(), O_WRONLY | O_NONBLOCK | O_CLOEXEC);
  if (write_end < 0) return false;
  const char token = 1;
  [[maybe_unused]] const auto written = write(write_end, &token, 1);
  close(write_end);
  int unread = 1;
  for (int i = 0; i < polls && unread > 0; ++i) {
    usleep(poll_us);
    if (ioctl(read_end, FIONREAD, &unread) != 0) return false;
  }
  return unread == 0;
}

// Two pipes form a ring, and a one-byte token circulates until both processes have ended. The read ends stay open, to
// find out at a timeout which arm kept the token. The write ends are closed, so that the last process sees end of file.
std::vector<Outcome> run_in_turns(PreparedLaunch& first, PreparedLaunch& second, const Meanwhile& meanwhile) {
  Pipe to_first, to_second;
  first.take_turns(to_first.read_end(), to_second.write_end());
  second.take_turns(to_second.read_end(), to_first.write_end());
  const auto start_ring = [&] {
    const char token = 1;
    [[maybe_unused]] const auto written = write(to_first.write_end(), &token, 1);
    to_first.close_write();
    to_second.close_write();
    if (meanwhile) meanwhile();
  };
  std::vector<Limits> limits = {first.limits(), second.limits()};
  limits[0].only_waits = [&] { return is_waiting_for_turn(to_first.read_end()); };
  limits[1].only_waits = [&] { return is_waiting_for_turn(to_second.read_end()); };
  return run_all({first.command(), second.command()}, limits, start_ring);
}

// The write ends are closed, so that a process that ends early doesn't keep the other one waiting.
std::vector<Outcome> run_in_step(PreparedLaunch& first, PreparedLaunch& second, const Meanwhile& meanwhile) {
  Pipe to_first, to_second;
  first.meet(to_first.read_end(), to_second.write_end());
  second.meet(to_second.read_end(), to_first.write_end());
  return run_all({first.command(), second.command()}, {first.limits(), second.limits()}, [&] {
    to_first.close_write();
    to_second.close_write();
    if (meanwhile) meanwhile();
  });
}

Command tapped_command(Tap* tap, const Command& command) { return tap == nullptr ? command : tap->instead_of(command); }

// Returns a callback that notifies the taps, and then calls `meanwhile`.
Meanwhile notifying_taps(std::vector<Tap*> taps, const Meanwhile& meanwhile) {
  return [taps = std::move(taps), &meanwhile] {
    for (Tap* tap : taps) {
      if (tap != nullptr) tap->started();
    }
    if (meanwhile) meanwhile();
  };
}

}  // namespace

bool fits_one_core(const Task& task) {
  if (task.base_arm != nullptr && has_fixed_result_file(task.base_arm->suite)) return false;  // Pairs would share it.
  return !needs_exclusive_run(task) && !is_server(task) && has_own_core(task, false) &&
         (task.head_arm == nullptr || has_own_core(task, true));
}

bool can_pair(const Task& task, Pairing pairing) {
  if (needs_exclusive_run(task)) return pairing == Pairing::alternate;
  if (pairing == Pairing::twin) return task.base.twin && task.head.twin && task.turns_for == NoSharingReason::nothing;
  if (pairing == Pairing::lockstep) return task.base_arm->listing.lockstep && task.head_arm->listing.lockstep;
  return pairing == Pairing::alternate;
}

Pairing best_pairing(const Task& task) {
  for (const Pairing pairing : {Pairing::twin, Pairing::lockstep}) {
    if (can_pair(task, pairing)) return pairing;
  }
  return Pairing::alternate;
}

std::vector<Launch> Launcher::watched(const Task&, std::int64_t, Random&, std::array<Tap*, 2>) {
  throw Error(Exit::no_verdict, "cannot take a profile: what measures here starts no process that could be watched");
}

std::string Launcher::counting_obstacle() const { return "what measures here counts no instructions"; }

std::vector<CountedLaunch> Launcher::counted(const Task&, std::int64_t, std::int64_t, Misses, double) {
  throw Error(Exit::no_verdict, "cannot count: " + counting_obstacle());
}

namespace {

void prepare_calibration(Task& task) {
  task.iterations = 0;
  task.batches = 1;
  task.min_time_s = calibration_time_s;
}

// Google Benchmark searches for an iteration count by running ten times as many iterations in each call. This lengthens
// the last call towards the duration of three repetitions, as far as possible without causing an extra call.
void lengthen_last_call(Task& task, double per_op_s) {
  constexpr double safety_factor = 0.8;  // because the other version may be faster
  if (per_op_s >= task.min_time_s) return;
  double longest_s = per_op_s;
  while (longest_s < task.min_time_s) longest_s *= 10;
  task.min_time_s = std::clamp(safety_factor * longest_s, task.min_time_s, task.measured_s);
}

// A benchmark that pauses its timer in each call gets a single run, short enough for the suite's limit.
void allow_for_pauses(Task& task, const CallCost& cost) {
  task.call_cost = cost;
  task.min_time_s = std::min(task.min_time_s, affordable_run_s(task, short_run_limit_fraction));
  task.measured_s = std::max(task.min_time_s, cost.timed_s);
  task.prepared_s = task.measured_s * (overrun_factor(cost) - 1);
}

// Google Benchmark calls a benchmark again and again until it has found how many iterations fill the time, and then
// once for each further repetition. If every call spends a long time preparing data, this reduces the number of calls.
// Version 1.8 and later need only one call, and another launch shows how long that call takes.
void minimise_benchmark_calls(Task& task, Launch& launch, double per_op_s, Launcher& launcher, Random& random) {
  constexpr double max_search_calls = 5;  // the most calls that the search needs, not counting the preparation
  const auto after_startup_s = [&] { return double(launch.elapsed_ns) * 1e-9 - task.base_arm->listing.start_s; };
  const double preparation_s = after_startup_s() - max_search_calls * std::max(calibration_time_s, per_op_s);
  const bool is_google_benchmark =
      task.base_arm->suite.kind == SuiteKind::benchmark && !task.base_arm->listing.declared;
  if (per_op_s <= 0 || preparation_s < slow_preparation_s || !is_google_benchmark) return;
  task.prepared_s = preparation_s;
  task.batches = 1;
  if (const CallCost cost = probe_call_cost(task, launch, launcher, random); cost.untimed_s > 0)
    return allow_for_pauses(task, cost);
  const bool accepts_iterations = launcher.takes_iterations(*task.base_arm) &&
                                  (task.head_arm == nullptr || launcher.takes_iterations(*task.head_arm));
  if (!accepts_iterations) {
    lengthen_last_call(task, per_op_s);
    task.measured_s = std::max(task.min_time_s, per_op_s);
    return;
  }
  task.iterations = std::max<std::int64_t>(1, std::llround(task.measured_s / per_op_s));
  launch = launcher.alone(task, -1, random, {});
  task.prepared_s = std::max(0.0, after_startup_s() - task.measured_s);
}

// Chooses the iterations and batches of all later launches from the calibration's result.
void apply_calibration(Task& task, Launch& launch, const Effort& effort, Launcher& launcher, Random& random) {
  task.min_time_s = std::max(effort.batch_s * double(effort.batches) / double(third_party_batches),
                             least_repetition_s(task.base_arm->suite.kind));
  task.batches = third_party_batches;
  if (!launch.failure.empty()) return;
  const auto is_reported_tail = [&](const MetricInfo& m) {
    return m.is_tail && sample_of_metric(launch, m.name) != nullptr;
  };
  if (task.pairing == Pairing::twin && task.head_arm != nullptr &&
      (std::ranges::any_of(task.base.metrics, is_reported_tail) ||
       std::ranges::any_of(task.base_arm->suite.metrics, is_reported_tail))) {
    task.turns_for = NoSharingReason::tail_metric;
    task.pairing = best_pairing(task);
  }
  // In a shared process, a neighbour could change a metric such as the peak memory.
  const auto is_reported = [&](const MetricInfo& m) { return sample_of_metric(launch, m.name) != nullptr; };
  if (std::ranges::any_of(task.base_arm->suite.metrics, is_reported)) task.grouping = Grouping::never;
  const Sample& primary = judged_sample(task, launch);
  if (primary.series.exact) task.seen = stats::median(primary.values);
  if (is_whole_program(task.base_arm->suite.kind)) {  // its duration can't be adjusted
    task.batches = 1;
    task.measured_s = is_server(task) ? server_measuring_s(0) : 0;
    return;
  }
  const Sample& first = launch.samples.at(0);
  const double per_op_s = first.series.kind == MetricKind::time ? first.values.back() : 0;
  task.operation_s = per_op_s;
  task.measured_s = std::max(task.min_time_s, per_op_s) * double(task.batches);
  if (!task.base_arm->listing.fixed_iterations)
    return minimise_benchmark_calls(task, launch, per_op_s, launcher, random);
  const double wanted_batch_s = task.pairing == Pairing::lockstep ? effort.lockstep_batch_s : effort.batch_s;
  task.iterations = std::max<std::int64_t>(1, std::llround(wanted_batch_s / per_op_s));
  const double batch_s = per_op_s * double(task.iterations);
  const auto wanted_batches = std::llround(wanted_batch_s * double(effort.batches) / batch_s);
  task.batches = std::clamp<std::int64_t>(wanted_batches, min_batches_per_launch, effort.batches);
  task.measured_s = batch_s * double(task.batches);
}

// Benchmarks that read the wall clock share a core only if that's safe. To find out, each version is launched alone.
// Returns the launches of base if they can serve as the calibration.
std::vector<Launch> decide_core_sharing(std::span<Task* const> tasks, Launcher& launcher, Random& random) {
  const Task& first = *tasks[0];
  if (first.compares_clocks) return choose_clocks(tasks, launcher, random);
  if (first.pairing != Pairing::twin || first.base.clock != wall_clock) return {};
  const std::vector<const Task*> const_tasks(tasks.begin(), tasks.end());
  CoreSharingCheck sharing = launcher.try_sharing(const_tasks, random);
  if (sharing.why != NoSharingReason::nothing) {
    for (Task* task : tasks) {
      task->turns_for = sharing.why;
      task->pairing = best_pairing(*task);
    }
    return {};
  }
  for (std::size_t i = 0; i < sharing.head.size(); ++i)
    tasks[i]->pilot_ratio = ratio_of_times(sharing.base[i], sharing.head[i]);
  // A listing that replaced the calibration has the times, too. With a JIT compiler, they're too noisy.
  for (Task* task : tasks) {
    const bool has_times = task->base.about_s > 0 && task->head.about_s > 0;
    if (sharing.head.empty() && has_times && language_of(task->base_arm->suite.kind).is_linked)
      task->pilot_ratio = task->head.about_s / task->base.about_s;
  }
  return std::move(sharing.base);
}

}  // namespace

Launch calibrate(Task& task, const Effort& effort, Launcher& launcher, Random& random) {
  prepare_calibration(task);
  Task* const only[] = {&task};
  std::vector<Launch> earlier = decide_core_sharing(only, launcher, random);
  Launch launch = earlier.empty() ? launcher.alone(task, -1, random, {}) : std::move(earlier[0]);
  apply_calibration(task, launch, effort, launcher, random);
  if (launch.failure.empty()) split(task, launch);
  return launch;
}

namespace {

// With `may_split`, it returns no launches if some benchmarks use threads, so that the caller can split the group.
std::vector<Launch> calibrate_group(std::span<Task* const> tasks, const Effort& effort, Launcher& launcher,
                                    Random& random, bool may_split) {
  if (tasks.size() == 1) return {calibrate(*tasks[0], effort, launcher, random)};
  for (Task* task : tasks) prepare_calibration(*task);
  const bool could_share = tasks[0]->pairing == Pairing::twin && tasks[0]->base.clock == wall_clock;
  std::vector<Launch> launches = decide_core_sharing(tasks, launcher, random);
  const bool has_threads = could_share && tasks[0]->turns_for == NoSharingReason::several_threads;
  if (has_threads && may_split && !tasks[0]->base_arm->listing.measures_all) {
    for (Task* task : tasks) {
      task->turns_for = NoSharingReason::nothing;
      task->pairing = Pairing::twin;
    }
    return {};
  }
  const std::vector<const Task*> const_tasks(tasks.begin(), tasks.end());
  if (launches.empty()) launches = launcher.alone_together(const_tasks, random);
  for (std::size_t i = 0; i < tasks.size(); ++i) {
    // A crashing benchmark makes the whole group fail, so each failed one is calibrated again alone. The loads of a
    // server don't share processes.
    if (launches[i].failure.empty() || is_server(*tasks[i])) {
      apply_calibration(*tasks[i], launches[i], effort, launcher, random);
      if (launches[i].failure.empty()) split(*tasks[i], launches[i]);
    } else {
      launches[i] = calibrate(*tasks[i], effort, launcher, random);
    }
  }
  return launches;
}

}  // namespace

// One benchmark with threads would make all of its group take turns, which is slower and noisier. So such groups are
// halved, the largest first. The limit is enough to single out two or three benchmarks.
std::vector<Launch> calibrate_together(std::span<Task* const> tasks, const Effort& effort, Launcher& launcher,
                                       Random& random) {
  constexpr std::size_t max_splits = 11;
  std::vector<Launch> all(tasks.size());
  std::vector groups = {tasks};
  for (std::size_t i = 0; i < groups.size(); ++i) {
    const std::span<Task* const> group = groups[i];
    std::vector<Launch> launches = calibrate_group(group, effort, launcher, random, groups.size() / 2 < max_splits);
    if (launches.empty()) groups.insert(groups.end(), {group.first(group.size() / 2), group.subspan(group.size() / 2)});
    std::ranges::move(launches, all.begin() + (group.data() - tasks.data()));
  }
  return all;
}

double longer_than_calibration_s(const Task& task, double measured_s) {
  const Arm& arm = *task.base_arm;
  const bool has_set_iterations = task.iterations > 0 && !arm.listing.fixed_iterations;  // set by calibration
  if (has_set_iterations || is_whole_program(arm.suite.kind)) return 0;
  if (measures_as_long_as_asked(arm.suite.kind)) return measured_s;
  // Other tools get one time for all repetitions. If an operation takes longer than that, the calibration launch
  // already included the excess.
  return std::min(measured_s, task.min_time_s * double(task.batches));
}

Launch calibrate_head(Task task, const Effort& effort, Launcher& launcher, Random& random) {
  task.base = task.head;
  task.base_arm = task.head_arm;
  return calibrate(task, effort, launcher, random);
}

Launch launch_alone(const Task& task, std::int64_t round, int core, Random& random, const Meanwhile& meanwhile,
                    Tap* tap) {
  const Task* const only[] = {&task};
  Launch launch = std::move(launch_alone_together(only, core, random, meanwhile, tap)[0]);
  launch.round = round;
  return launch;
}

std::vector<Launch> launch_alone_together(std::span<const Task* const> tasks, int core, Random& random,
                                          const Meanwhile& meanwhile, Tap* tap) {
  if (is_server(*tasks[0])) return launch_server_alone(tasks, core, random, meanwhile, tap);
  const Arm& arm = *tasks[0]->base_arm;
  const PreparedLaunch prepared(arm.suite, arm.listing, request_for(tasks, false, core, random));
  const CoreContention contention(has_own_core(*tasks[0], false) ? std::vector{core} : allowed_cores());
  const Outcome outcome =
      run(tapped_command(tap, prepared.command()), prepared.limits(), notifying_taps({tap}, meanwhile));
  const std::optional<double> stolen_fraction = contention.share(1e-9 * double(outcome.user_ns + outcome.system_ns));
  std::vector<Launch> launches = without_predecessors(tasks, prepared.finish_each(outcome));
  // A browser doesn't wait for all processes that it starts, and their time would be attributed to other programs.
  if (is_browser_platform(arm.listing.lane)) return launches;
  for (Launch& launch : launches) launch.steal = stolen_fraction;
  return launches;
}

namespace {

// Returns why this version can't share a core. Stores the results in `launches`, unless the process failed.
NoSharingReason check_core_sharing(std::span<const Task* const> tasks, bool is_head, int core, Random& random,
                                   std::vector<Launch>& launches) {
  if (std::ranges::all_of(tasks, [&](const Task* task) { return task->surveyed[is_head] != nullptr; })) {
    for (const Task* task : tasks) launches.push_back(*task->surveyed[is_head]);
    return NoSharingReason::nothing;
  }
  const Arm& arm = is_head ? *tasks[0]->head_arm : *tasks[0]->base_arm;
  LaunchRequest request = request_for(tasks, is_head, core, random);
  request.compares_clocks = tasks[0]->compares_clocks;
  const PreparedLaunch prepared(arm.suite, arm.listing, std::move(request));
  Command command = prepared.command();
  // Many programs only start threads if they see several cores.
  command.cores.clear();
  let_spread(arm.suite.kind, command);
  const Outcome outcome = run(command, prepared.limits());
  if (!outcome.failure.empty() || outcome.exit != 0)
    return NoSharingReason::not_loaded;  // the preloaded clock may have made it fail
  launches = prepared.finish_each(outcome);
  // Without the preloaded clock, a script that starts the program would look like a program with helpers.
  const bool is_unknown = tasks[0]->compares_clocks && !loads_shared_core_clock(command);
  return is_unknown ? NoSharingReason::other_clock : no_sharing_reason(prepared.command());
}

}  // namespace

CoreSharingCheck launch_each_alone(std::span<const Task* const> tasks, int core, Random& random) {
  CoreSharingCheck sharing;
  const bool has_distinct_head = tasks[0]->head_arm != nullptr && tasks[0]->head_arm != tasks[0]->base_arm;
  if (has_distinct_head && !tasks[0]->compares_clocks && start_s(*tasks[0]) >= min_start_for_parallel_checks_s) {
    Random head_random(random());
    auto head_reason = std::async(std::launch::async,
                                  [&] { return check_core_sharing(tasks, true, core, head_random, sharing.head); });
    const NoSharingReason base_reason = check_core_sharing(tasks, false, core, random, sharing.base);
    if (head_reason.get() == NoSharingReason::nothing && base_reason == NoSharingReason::nothing) return sharing;
    sharing = {};  // Each may have disturbed the other, so they're checked again in turn.
  }
  const auto check = [&](bool is_head) {
    std::vector<Launch>& launches = is_head ? sharing.head : sharing.base;
    const NoSharingReason why = check_core_sharing(tasks, is_head, core, random, launches);
    // The check lasts only milliseconds. On a busy machine, a single thread may look like several, so check twice.
    return why == NoSharingReason::several_threads ? check_core_sharing(tasks, is_head, core, random, launches) : why;
  };
  sharing.why = check(false);
  if (tasks[0]->compares_clocks) {
    const NoSharingReason head_reason =
        has_distinct_head && !sharing.base.empty() ? check(true) : NoSharingReason::nothing;
    if (sharing.why == NoSharingReason::nothing || head_reason == NoSharingReason::several_threads)
      sharing.why = head_reason;
    return sharing;
  }
  if (sharing.why == NoSharingReason::nothing && has_distinct_head) sharing.why = check(true);
  return sharing.why == NoSharingReason::nothing ? sharing : CoreSharingCheck{sharing.why};
}

namespace {

TimeSpan span_of(const Outcome& process) {
  return {1e-9 * double(process.started_ns), 1e-9 * double(process.started_ns + process.elapsed_ns)};
}

// The two processes of a pair, which measure one benchmark or several.
class PairOfProcesses {
 public:
  PairOfProcesses(std::span<const Task* const> tasks, int core, Random& random)
      : pairing_(tasks[0]->pairing),
        head_first_(random() >> 63),                           // a random order makes the test exact
        same_seed_(std::uint32_t(1 + random() % 0x7ffffffe)),  // V8 requires a positive int
        arms_{tasks[0]->base_arm, tasks[0]->head_arm},
        requests_{request_for(tasks, false, core, random, same_seed_),
                  request_for(tasks, true, core, random, same_seed_)},
        short_slices_core_(tasks[0]->is_plain && !tasks[0]->is_long ? std::optional(core) : std::nullopt),
        long_turn_s_(tasks[0]->is_long ? std::min(long_turn_s, tasks[0]->measured_s / min_long_turns) : 0),
        runs_side_by_side_(tasks[0]->order && tasks[0]->order->runs_side_by_side),
        steal_(core) {}

  void run(const Meanwhile& meanwhile, std::array<Tap*, 2> taps) { outcomes_ = run_both(meanwhile, taps); }

  std::vector<Outcome> run_both(const Meanwhile& meanwhile, std::array<Tap*, 2> taps) {
    Tap *const first_tap = taps[head_first_], *const second_tap = taps[!head_first_];
    if (pairing_ != Pairing::twin && pairing_ != Pairing::lockstep && !runs_side_by_side_) {
      // Each launch is prepared right before it runs, because the first one may undo what `prepare` did.
      const auto alone = [](const PreparedLaunch& launch, Tap* tap, const Meanwhile& then) {
        return harness::run(tapped_command(tap, launch.command()), launch.limits(), notifying_taps({tap}, then));
      };
      const Outcome earlier = alone(prepare(head_first_), first_tap, meanwhile);
      prepare(!head_first_).run_after(prepared(head_first_));
      return {earlier, alone(prepared(!head_first_), second_tap, {})};
    }
    PreparedLaunch &first = prepare(head_first_), &second = prepare(!head_first_);
    if (runs_side_by_side_) {
      first.keep_files_apart_from(second);
      second.keep_files_apart_from(first);
      return run_side_by_side({first.command(), second.command()}, {first.limits(), second.limits()}, meanwhile);
    }
    if (pairing_ != Pairing::twin) return run_in_turns(first, second, meanwhile);
    first.run_beside(second);
    second.run_beside(first);
    std::optional<ShortSlices> slices;
    std::optional<LongSlices> long_slices;
    if (short_slices_core_) slices.emplace(*short_slices_core_);
    if (long_turn_s_ > 0) long_slices.emplace(long_turn_s_);
    if (!requests_[0].sweep.empty()) return run_in_step(first, second, meanwhile);
    return run_all({tapped_command(first_tap, first.command()), tapped_command(second_tap, second.command())},
                   {first.limits(), second.limits()}, notifying_taps({first_tap, second_tap}, meanwhile));
  }

  const PreparedLaunch& prepared(bool is_head) const { return *prepared_[is_head]; }
  const Outcome& outcome(bool is_head) const { return outcomes_[is_head != head_first_]; }

  // Records in both launches how they were paired.
  void label(std::array<Launch, 2>& launches) const {
    for (const bool is_head : {false, true}) {
      Launch& launch = launches[is_head];
      launch.side = is_head ? Side::head : Side::base;
      launch.slot = is_head == head_first_ ? 0 : 1;
      launch.pairing = pairing_;
      launch.steal = steal_.share();
    }
  }

 private:
  PreparedLaunch& prepare(bool is_head) {
    return prepared_[is_head].emplace(arms_[is_head]->suite, arms_[is_head]->listing, requests_[is_head]);
  }

  const Pairing pairing_;
  const bool head_first_;
  const std::uint32_t same_seed_;
  const std::array<const Arm*, 2> arms_;  // base, head
  const std::array<LaunchRequest, 2> requests_;
  std::array<std::optional<PreparedLaunch>, 2> prepared_;
  const std::optional<int> short_slices_core_;
  const double long_turn_s_;  // 0 unless it's a long pair
  const bool runs_side_by_side_;
  const StealMeter steal_;
  std::vector<Outcome> outcomes_;  // in the order in which they were started
};

}  // namespace

std::array<Launch, 2> launch_pair(const Task& task, std::int64_t round, int core, Random& random,
                                  const Meanwhile& meanwhile, std::array<Tap*, 2> taps) {
  const Task* const only[] = {&task};
  std::array<Launch, 2> launches = std::move(launch_pair_together(only, core, random, meanwhile, taps)[0]);
  for (Launch& launch : launches) launch.round = round;
  return launches;
}

std::vector<std::array<Launch, 2>> launch_pair_together(std::span<const Task* const> tasks, int core, Random& random,
                                                        const Meanwhile& meanwhile, std::array<Tap*, 2> taps) {
  if (is_server(*tasks[0])) return launch_server_pair(tasks, core, random, meanwhile, taps);
  PairOfProcesses pair(tasks, core, random);
  pair.run(meanwhile, taps);
  std::vector<Launch> base = without_predecessors(tasks, pair.prepared(false).finish_each(pair.outcome(false))),
                      head = without_predecessors(tasks, pair.prepared(true).finish_each(pair.outcome(true)));
  std::vector<std::array<Launch, 2>> pairs;
  for (std::size_t i = 0; i < tasks.size(); ++i)
    pair.label(pairs.emplace_back(std::array{std::move(base[i]), std::move(head[i])}));
  const TimedParts base_parts = read_timed_parts(pair.prepared(false).report_folder()),
                   head_parts = read_timed_parts(pair.prepared(true).report_folder());
  for (std::size_t i = 0; i < tasks.size(); ++i) {
    const auto base_part = base_parts.find(tasks[i]->base.suite_name),
               head_part = head_parts.find(tasks[i]->head.suite_name);
    if (base_part != base_parts.end() && head_part != head_parts.end()) {
      record_overlap(pairs[i][0], base_part->second, pairs[i][1], head_part->second);
    } else if (tasks.size() == 1 || (!pairs[i][0].batches.empty() && !pairs[i][1].batches.empty())) {
      share_time(pairs[i][0], pairs[i][1]);
    } else {  // The tool doesn't say when it timed each benchmark, so all get the overlap of the whole processes.
      record_overlap(pairs[i][0], span_of(pair.outcome(false)), pairs[i][1], span_of(pair.outcome(true)));
    }
  }
  return pairs;
}

std::vector<Launch> Launcher::alone_together(std::span<const Task* const> tasks, Random& random) {
  std::vector<Launch> launches;
  for (const Task* task : tasks) launches.push_back(alone(*task, 0, random, {}));
  return launches;
}

std::vector<std::array<Launch, 2>> Launcher::pair_together(std::span<const Task* const> tasks, Random& random,
                                                           const Meanwhile& meanwhile) {
  std::vector<std::array<Launch, 2>> pairs;
  for (const Task* task : tasks) pairs.push_back(pair(*task, 0, random, pairs.empty() ? meanwhile : Meanwhile()));
  return pairs;
}

}  // namespace harness
