#include "harness/pairing/pairs.h"

#include <algorithm>
#include <atomic>
#include <cmath>
#include <map>
#include <utility>

#include "harness/pairing/common_failure.h"
#include "harness/pairing/deferred.h"
#include "harness/pairing/exclusive_runs.h"
#include "harness/pairing/flaky.h"
#include "harness/pairing/groups.h"
#include "harness/pairing/overlap.h"
#include "harness/pairing/parallel_for_each.h"
#include "harness/pairing/printed_digits.h"
#include "harness/pairing/server_turns.h"
#include "harness/pairing/time_left.h"
#include "harness/pairing/unfair_clock.h"
#include "harness/process/scripts/script_suite.h"
#include "harness/stats/pair_values.h"
#include "harness/stats/summary.h"

namespace harness {
namespace {

// Returns the launch that failed, or null. If both failed, prefers the launch that wasn't merely waiting for the other.
const Launch* failed_launch_of(const std::array<Launch, 2>& pair) {
  const Launch* failed = nullptr;
  for (const Launch& launch : pair) {
    if (launch.failure.empty()) continue;
    if (failed == nullptr || failed->only_waited) failed = &launch;
  }
  return failed;
}

bool both_failed(const std::array<Launch, 2>& pair) { return !pair[0].failure.empty() && !pair[1].failure.empty(); }

// Whether Google Benchmark itself finds out how many iterations fill the time.
bool chooses_iterations(const Task& task) {
  return task.iterations == 0 && !task.is_plain && !task.cpu_shares && task.base_arm != nullptr &&
         task.base_arm->suite.kind == SuiteKind::benchmark && !task.base_arm->listing.declared;
}

// Returns true if the pair was disturbed, and is discarded so that it will be measured again.
bool discard_if_disturbed(PairedTask& task, std::array<Launch, 2>& pair) {
  if (primary_sample(pair[0]).series.exact) return false;  // exact metrics can't be disturbed
  constexpr std::size_t min_pairs_for_repeats = 8;         // so that a single long pair can be repeated, too
  std::string why = disturbance(pair[0], pair[1]);
  if (chooses_iterations(task.task)) {
    task.fills_time |= std::max(batch_s(pair[0]), batch_s(pair[1])) >= task.task.min_time_s;
    // A benchmark that never fills its time, because it waits or sets its own number of iterations, is retried only
    // once.
    const bool can_fill = task.fills_time || task.repeated == 0;
    if (why.empty()) why = cut_short(pair[0], pair[1], task.task.min_time_s, can_fill);
  }
  const bool may_repeat = task.repeated < std::max(task.wanted, min_pairs_for_repeats) / 4;
  if (why.empty()) return false;
  task.disturbance = why;
  if (!may_repeat) {
    ++task.disturbed;
    return false;
  }
  ++task.repeated;
  for (Launch& launch : pair) set_aside(launch, Aside::repeated, why);
  return true;
}

using Group = std::vector<PairedTask*>;

// One pair for each benchmark of a group, and the time per pair.
struct GroupPairs {
  std::vector<std::array<Launch, 2>> pairs;
  double pair_s = 0;
};

GroupPairs measure_single_pair(const PairedTask& task, Launcher& launcher, Random& random, const Meanwhile& meanwhile) {
  const Deadline start = launcher.now();
  auto pair = launcher.pair(task.task, 0, random, meanwhile);  // add_pair() sets the round
  if (both_failed(pair) && pair[0].pairing != Pairing::alternate && std::ranges::none_of(pair, has_collided)) {
    // One version may have made the other fail, for example by using all the memory, so run them again in sequence.
    Task sequential = task.task;
    sequential.pairing = Pairing::alternate;
    auto sequential_pair = launcher.pair(sequential, 0, random, {});
    const bool was_held_up = was_stopped_at_limit(pair[0], *task.task.base_arm) && !sequential_pair[1].failure.empty();
    if (both_failed(sequential_pair) || was_held_up) pair = std::move(sequential_pair);
  }
  return {{std::move(pair)}, seconds_since(launcher, start)};
}

// Measures one pair for each benchmark, all in the same two processes. A crash doesn't show which benchmark caused it,
// so the benchmarks that failed are launched again alone.
GroupPairs measure_group_pairs(const Group& group, Launcher& launcher, Random& random, const Meanwhile& meanwhile) {
  if (group.size() == 1) return measure_single_pair(*group[0], launcher, random, meanwhile);
  std::vector<const Task*> tasks;
  for (const PairedTask* task : group) tasks.push_back(&task->task);
  const Deadline start = launcher.now();
  GroupPairs measured{launcher.pair_together(tasks, random, meanwhile), 0};
  measured.pair_s = seconds_since(launcher, start) / double(group.size());
  // A script always runs all of its scenarios, so one more attempt is enough for all of them.
  if (tasks[0]->base_arm->suite.kind == SuiteKind::metric && is_script_figure(tasks[0]->base)) {
    if (std::ranges::none_of(measured.pairs, failed_launch_of)) return measured;
    std::vector<std::array<Launch, 2>> again = launcher.pair_together(tasks, random, {});
    for (std::size_t i = 0; i < group.size(); ++i) {
      if (failed_launch_of(measured.pairs[i]) != nullptr) measured.pairs[i] = std::move(again[i]);
    }
    return measured;
  }
  for (std::size_t i = 0; i < group.size(); ++i) {
    // The loads of a server don't share processes, and a retry would hide a load that fails intermittently.
    const bool is_own_failure = is_server(group[i]->task) && !both_failed(measured.pairs[i]);
    if (failed_launch_of(measured.pairs[i]) != nullptr && !is_own_failure)
      measured.pairs[i] = std::move(measure_single_pair(*group[i], launcher, random, {}).pairs[0]);
  }
  return measured;
}

void add_pair(PairedTask& task, std::array<Launch, 2>& pair, std::size_t cores) {
  // Concurrent pairs are numbered here, in order of completion. Only the first failure is reported.
  for (Launch& launch : pair) launch.round = std::int64_t(task.pairs.size());
  for (Launch& launch : pair) {
    const std::string& metric = task.task.judged_metric;
    if (launch.failure.empty() && !metric.empty() && sample_of_metric(launch, metric) == nullptr)
      launch.failure = "it did not report its metric " + metric;
  }
  const bool ran_concurrently = cores > 1 || pair[0].pairing == Pairing::twin || pair[0].pairing == Pairing::lockstep;
  if (ran_concurrently && task.failure.empty() && separate_if_collided(task.task, pair)) {
    const std::string why = std::ranges::find_if(pair, has_collided)->failure;
    for (Launch& launch : pair) set_aside(launch, Aside::repeated, why);
    return;
  }
  if (task.tolerates_crashes && task.failure.empty() && failed_launch_of(pair) != nullptr &&
      tolerate_crash(task, pair)) {
    for (Launch& launch : pair) {
      if (launch.failure.empty()) set_aside(launch, Aside::repeated, "the other version failed");
    }
    return;
  }
  // The old version ran during calibration, and the change can't have made it flaky, so it may fail once.
  const bool only_base_crashed = pair[0].exit != 0 && !pair[0].failure.empty() && pair[1].failure.empty() &&
                                 1e-9 * double(pair[0].elapsed_ns) < task.task.base_arm->suite.limit_s / 2;
  if (only_base_crashed && task.failure.empty() && task.base_failure.empty()) {
    task.base_failure = pair[0].failure;
    return set_aside(pair[1], Aside::repeated, "the old version failed");
  }
  const bool has_base_timed_out = was_stopped_at_limit(pair[0], *task.task.base_arm);
  // We chose the run's length, and the benchmark has worked before, so neither version is to blame.
  if (task.failure.empty() && has_base_timed_out && was_stopped_at_limit(pair[1], *task.task.head_arm)) {
    task.failure = pair[0].failure;
    task.base_failure.clear();
    task.has_timed_out = true;
  }
  if (const Launch* const failed = failed_launch_of(pair); failed != nullptr && task.failure.empty()) {
    // Calibration has launched base alone, and also head if they share a core and read the wall clock.
    const bool worked_before = failed->side == Side::base || !task.pairs.empty() ||
                               (task.task.pairing == Pairing::twin && task.task.base.clock == wall_clock);
    // The first pairs may run on several cores at once, and then both versions can collide with another pair.
    const bool had_neighbour = cores > 1 && task.pairs.empty() && !task.task.is_long;
    task.may_have_collided =
        ran_concurrently && worked_before && failed->exit != 0 && (had_neighbour || !both_failed(pair));
    task.failure = failed->side + ": " + failed->failure;
    task.base_failure = failed->side == Side::base ? failed->failure : "";
    task.has_timed_out = has_base_timed_out && failed == &pair[0];
    task.has_unreadable_results = pair[0].has_unreadable_results && pair[1].has_unreadable_results;
    if (pair[0].pairing == Pairing::alternate && !task.may_have_collided)
      task.common_failure = common_failure(task.task, pair[0], pair[1]);
    if (task.crashes[1] > task.crashes[0] + 1) {  // The old version may have crashed in this pair by chance.
      task.failure = "head: " + task.head_failure;
      task.base_failure = task.common_failure = "";
      task.has_timed_out = false;
    }
  }
  if (task.failure.empty() && !discard_if_disturbed(task, pair)) task.pairs.push_back(pair);
}

void record_group_pairs(const Group& group, GroupPairs measured, std::size_t cores, const OnPair& on_pair,
                        Deferred& pending_report) {
  const double cost_s = measured.pair_s / double(cores);
  const bool is_unfair = separate_if_clock_is_unfair(group, measured.pairs);
  for (std::size_t i = 0; i < group.size(); ++i) {
    PairedTask& task = *group[i];
    const double planned_s = pair_cost_s(task, group.size());
    if (planned_s > 0) task.pace *= cost_s / planned_s;
    task.pair_s = cost_s;
    task.together = group.size();
    task.cores = cores;
    if (!is_unfair) {
      add_pair(task, measured.pairs[i], cores);
      continue;
    }
    for (Launch& launch : measured.pairs[i]) {
      launch.round = std::int64_t(task.pairs.size());
      set_aside(launch, Aside::repeated, "its clock counted the other version's turns");
    }
  }
  if (!on_pair) return;
  pending_report.now();  // reports the previous group
  // Report only after all pairs are counted, because users see only the first of several simultaneous updates.
  pending_report.set([&on_pair, group, pairs = std::move(measured.pairs)] {
    for (std::size_t i = 0; i < group.size(); ++i) on_pair(*group[i], pairs[i]);
  });
}

// Returns the groups of the tasks that still want a pair after `ahead` more rounds, in a random order.
std::vector<Group> groups_of_round(std::span<PairedTask* const> tasks, std::size_t ahead, Random& random) {
  Group round;
  for (PairedTask* task : tasks) {
    const bool wants_pair = task->pairs.size() + ahead < task->wanted || (ahead == 0 && needs_pairs_for_blame(*task));
    if (task->failure.empty() && wants_pair) round.push_back(task);
  }
  std::shuffle(round.begin(), round.end(), random);
  std::vector<Group> groups;
  for (const std::vector<std::size_t>& positions : groups_of(round, &PairedTask::task)) {
    Group& group = groups.emplace_back();
    for (const std::size_t i : positions) group.push_back(round[i]);
  }
  return groups;
}

// Once a pair of twins has succeeded, two processes of the benchmark are known to be able to run at once.
bool can_overlap(const Group& group) { return group[0]->task.pairing == Pairing::twin && !group[0]->pairs.empty(); }

double cost_of_group_s(const Group& group) { return double(group.size()) * pair_cost_s(*group[0], group.size()); }

// Appends later rounds, so that no core sits idle until this round ends. If some benchmarks have to wait for the end of
// the schedule, only a few rounds are appended, so that those benchmarks don't fall far behind.
void append_later_rounds(std::vector<Group>& schedule, bool are_others_waiting, std::size_t cores, Random& random) {
  constexpr std::size_t groups_per_core = 4;
  const bool is_unlimited = !are_others_waiting && std::ranges::all_of(schedule, can_overlap);
  if (!is_unlimited && schedule.size() >= groups_per_core * cores) return;
  Group tasks;
  double scheduled_s = 0;
  for (const Group& group : schedule) {
    tasks.insert(tasks.end(), group.begin(), group.end());
    scheduled_s += cost_of_group_s(group);
  }
  for (std::size_t ahead = 1; is_unlimited || ahead < cores; ++ahead) {
    std::vector<Group> later = groups_of_round(tasks, ahead, random);
    if (later.empty()) return;
    for (Group& group : later) {
      const bool has_idle_core =
          schedule.size() < cores || scheduled_s < (double(cores) - 0.5) * cost_of_group_s(group);
      if (!has_idle_core && !can_overlap(group)) continue;
      scheduled_s += cost_of_group_s(group);
      schedule.push_back(std::move(group));
    }
  }
}

// Divides each group among all cores if it would otherwise still run long after the other cores have finished.
std::vector<Group> with_last_groups_divided(const std::vector<Group>& schedule, std::size_t cores) {
  const auto is_large = [](const Group& group) {
    double own_s = 0;
    for (const PairedTask* task : group) own_s += own_cost_s(*task);
    return group.size() > 1 && own_s > 2 * start_cost_s(*group[0]) && !group[0]->task.base_arm->listing.measures_all;
  };
  double even_end_s = 0;
  for (const Group& group : schedule) even_end_s += cost_of_group_s(group) / double(cores);
  std::vector<double> busy_until_s(cores);
  std::vector<Group> divided;
  for (const Group& group : schedule) {
    const double end_s = std::ranges::min(busy_until_s) + cost_of_group_s(group);
    const bool ends_late = end_s > even_end_s + start_cost_s(*group[0]) / 2;
    const std::size_t parts = ends_late && is_large(group) ? std::min(cores, group.size()) : 1;
    for (std::size_t part = 0; part < parts; ++part) {
      divided.emplace_back(group.begin() + std::ptrdiff_t(part * group.size() / parts),
                           group.begin() + std::ptrdiff_t((part + 1) * group.size() / parts));
      *std::ranges::min_element(busy_until_s) += cost_of_group_s(divided.back());
    }
  }
  return divided;
}

// Measures single-core groups on all cores, each on the next free core. Their seeds are drawn beforehand, so that they
// don't depend on which core is faster. A failure invalidates the schedule, so no group starts after a failure.
bool measure_groups_in_parallel(const std::vector<Group>& groups, std::span<Launcher* const> cores, Random& random,
                                const std::function<bool()>& in_time, const OnPair& on_pair, Deferred& pending_report) {
  std::vector<Random> generators;
  for (std::size_t i = 0; i < groups.size(); ++i) generators.emplace_back(random());
  const std::size_t used_cores = std::min(cores.size(), groups.size());
  // Recording a collision changes the task, so the other threads read copies.
  std::map<const PairedTask*, PairedTask> copies;
  std::vector<Group> copied_groups;
  for (const Group& group : groups) {
    Group& copied = copied_groups.emplace_back();
    for (const PairedTask* task : group) {
      if (!copies.contains(task)) copies[task].task = task->task;
      copied.push_back(&copies[task]);
    }
  }
  std::atomic<bool> has_failure = false;
  const bool started_all = parallel_for_each<GroupPairs>(
      groups.size(), used_cores, [&] { return !has_failure && in_time(); },
      [&](std::size_t i, std::size_t core) {
        GroupPairs measured = measure_group_pairs(copied_groups[i], *cores[core], generators[i], {});
        if (std::ranges::any_of(measured.pairs, failed_launch_of)) has_failure = true;
        return measured;
      },
      [&](std::size_t i, GroupPairs measured) {
        record_group_pairs(groups[i], std::move(measured), used_cores, on_pair, pending_report);
        pending_report.now();
      });
  return started_all || has_failure;
}

bool take_rounds(std::span<PairedTask* const> tasks, Launcher& launcher, Random& random, Deadline deadline,
                 const OnPair& on_pair, Deferred& pending_report) {
  const auto in_time = [&] { return launcher.now() < deadline; };
  while (true) {
    std::vector<Group> round = groups_of_round(tasks, 0, random), concurrent, alone;
    if (round.empty()) return true;
    const std::vector<Launcher*> cores = launcher.places();
    for (Group& group : round) {
      const bool fits = cores.size() > 1 && fits_one_core(group[0]->task);
      (fits ? concurrent : alone).push_back(std::move(group));
    }
    if (!concurrent.empty()) {
      append_later_rounds(concurrent, !alone.empty(), cores.size(), random);
      if (!measure_groups_in_parallel(with_last_groups_divided(concurrent, cores.size()), cores, random, in_time,
                                      on_pair, pending_report))
        return false;
    }
    for (const Group& group : alone) {
      if (!in_time()) return false;
      record_group_pairs(group, measure_group_pairs(group, launcher, random, [&] { pending_report.now(); }), 1, on_pair,
                         pending_report);
    }
  }
}

}  // namespace

bool was_stopped_at_limit(const Launch& launch, const Arm& arm) {
  constexpr double nearly = 0.99;
  if (launch.failure.empty() || launch.only_waited) return false;
  return 1e-9 * double(launch.elapsed_ns) >= nearly * arm.suite.limit_s;
}

bool take_pairs(std::span<PairedTask* const> tasks, Launcher& launcher, Random& random, Deadline deadline,
                const OnPair& on_pair) {
  Deferred pending_report;
  bool in_time = false;
  finishing(pending_report, [&] { in_time = take_rounds(tasks, launcher, random, deadline, on_pair, pending_report); });
  for (PairedTask* task : tasks) blame_unexplained_crash(*task);
  return in_time;
}

bool take_pairs(PairedTask& task, Launcher& launcher, Random& random, Deadline deadline, const OnPair& on_pair) {
  PairedTask* const only[] = {&task};
  return take_pairs(only, launcher, random, deadline, on_pair);
}

double start_cost_s(const PairedTask& task) {
  return shared_start_s(task.task, task.pair_s * double(task.cores), task.together) / double(task.cores);
}

double own_cost_s(const PairedTask& task) { return task.pair_s - start_cost_s(task) / double(task.together); }

double pair_cost_s(const PairedTask& task, std::size_t together) {
  return task.pair_s + start_cost_s(task) * (1 / double(together) - 1 / double(task.together));
}

RemainingWork remaining_work(const PairedTask& task, double pairs) {
  return {&task.task, pairs, task.pair_s * double(task.cores), task.together, task.cores};
}

void rescale_planned_costs(std::span<PairedTask* const> tasks) {
  std::vector<double> paces;
  for (const PairedTask* task : tasks) {
    if (!task->pairs.empty()) paces.push_back(task->pace);
  }
  if (paces.empty() || paces.size() == tasks.size()) return;
  const double pace = stats::median(paces);
  for (PairedTask* task : tasks) {
    if (task->pairs.empty()) task->pair_s *= pace / std::exchange(task->pace, pace);
  }
}

const Sample& primary_sample(const Launch& launch) {
  const auto found =
      std::find_if(launch.samples.begin(), launch.samples.end(), [](const Sample& s) { return s.series.primary; });
  return *found;  // samples_of() always creates one
}

const Sample& judged_sample(const Task& task, const Launch& launch) {
  const Sample* const named = task.judged_metric.empty() ? nullptr : sample_of_metric(launch, task.judged_metric);
  return named != nullptr ? *named : primary_sample(launch);
}

PairedValues primary_values(const PairedTask& task) {
  PairedValues values;
  std::array<std::vector<double>, 2> steps;
  for (const auto& pair : task.pairs) {
    const Sample &base = judged_sample(task.task, pair[0]), &head = judged_sample(task.task, pair[1]);
    values.series = head.series;
    steps[0].push_back(base.step);
    steps[1].push_back(head.step);
    if (!task.task.judged_metric.empty()) values.series.better = base.series.better;
    stats::add_pair(base, head, pair[0].pairing, values);
  }
  account_for_printed_digits(steps, values);
  values.repeats = !values.base.empty() && task.task.seen == values.base[0];
  return values;
}

}  // namespace harness
