#include "harness/pairing/groups.h"

#include <algorithm>

#include "harness/pairing/server_turns.h"
#include "harness/process/language.h"

namespace harness {
namespace {

constexpr double group_timeout_fraction = 0.3;  // the fraction of the timeout to fill; the estimate is rough
constexpr double uncalibrated_task_s = 0.1;     // for a benchmark that wasn't calibrated
constexpr std::size_t max_group_size = 50;      // keeps twins from drifting apart

double measured_s(const Task& task) {
  // Plain runs of twins use all of `measured_s`, and each twin has only half of the core.
  return (task.measured_s > 0 ? task.measured_s : uncalibrated_task_s) * (task.is_plain ? 2 : 1);
}

// Catch2 runs whole test cases, and gives all benchmarks of a process the same number of samples. A long run therefore
// uses a separate process for each test case. Otherwise, slow benchmarks in other test cases would leave a quick
// benchmark with few samples.
bool runs_by_test_case(const Task& task) {
  return task.is_plain && tool_of(task.base_arm->suite.kind).is_test_framework;
}

std::string test_case_of(const Benchmark& benchmark) {
  return benchmark.suite_name.substr(0, benchmark.suite_name.find('/'));
}

bool is_worth_grouping(const Task& task) {
  if (is_indivisible(task) || task.grouping == Grouping::always) return true;
  return task.grouping == Grouping::if_start_is_slow && start_s(task) >= slow_start_s;
}

// Such a suite takes separate iterations and batches for each benchmark.
bool is_declared_sweep(const Task& task) {
  return task.grouping == Grouping::always && task.pairing == Pairing::twin && task.iterations > 0 &&
         task.base_arm->listing.sweeps && task.head_arm != nullptr && task.head_arm->listing.sweeps;
}

bool can_be_grouped(const Task& task) {
  if (is_server(task) || is_declared_sweep(task) || task.order) return !task.held_layouts;
  const bool takes_several =
      task.base_arm->listing.takes_several && (task.head_arm == nullptr || task.head_arm->listing.takes_several);
  return takes_several && is_worth_grouping(task) && task.pairing != Pairing::lockstep && !task.held_layouts &&
         task.iterations == 0 && !task.cpu_shares;
}

// Whether one command line can run both tasks.
bool can_share_launch(const Task& a, const Task& b) {
  if (a.order || b.order) return a.order == b.order;
  if (runs_by_test_case(a) && test_case_of(a.base) != test_case_of(b.base)) return false;
  if (is_server(a)) {
    // One launch measures both clocks, but plain runs use different cores for each clock.
    const bool same_cores = a.is_plain == b.is_plain && (!a.is_plain || a.base.clock == b.base.clock);
    return a.base_arm == b.base_arm && a.head_arm == b.head_arm && a.pairing == b.pairing && same_cores &&
           a.is_first_load == b.is_first_load;
  }
  const bool cores_match =
      (a.base.clock == wall_clock) == (b.base.clock == wall_clock) && fits_one_core(a) == fits_one_core(b);
  // A group uses its first task's batches. Unequal batches are accepted if that saves a slow start-up.
  const bool has_equal_batches = a.batches == b.batches && a.min_time_s == b.min_time_s;
  const bool batches_match =
      a.parts == b.parts && a.is_plain == b.is_plain && a.is_long == b.is_long &&
      a.compares_clocks == b.compares_clocks &&
      (has_equal_batches || is_declared_sweep(a) || start_s(a) >= slow_start_s || a.base_arm->listing.measures_all);
  return a.base_arm == b.base_arm && a.head_arm == b.head_arm && a.pairing == b.pairing && cores_match && batches_match;
}

// The last of several groups may be nearly empty. This evens out the groups, so that they finish together if they run
// on several cores.
void balance_groups(std::vector<std::vector<std::size_t>>& groups, std::vector<double>& lengths_s,
                    std::span<const Task* const> tasks) {
  for (std::size_t to = groups.size(); to-- > 0;) {
    const Task& first = *tasks[groups[to][0]];
    for (std::size_t from = 0; from < to && can_be_grouped(first) && !is_indivisible(first); ++from) {
      while (groups[from].size() > 1 && groups[to].size() < max_group_size) {
        const Task& moved = *tasks[groups[from].back()];
        if (lengths_s[to] + 2 * measured_s(moved) > lengths_s[from] || !can_share_launch(first, moved)) break;
        groups[to].push_back(groups[from].back());
        groups[from].pop_back();
        lengths_s[to] += measured_s(moved);
        lengths_s[from] -= measured_s(moved);
      }
    }
    std::ranges::sort(groups[to]);
  }
}

}  // namespace

bool is_indivisible(const Task& task) {
  return task.base_arm->listing.measures_all || runs_by_test_case(task) || task.order;
}

std::size_t largest_group_of(const Task& task) {
  if (task.base_arm->listing.measures_all) return std::max(max_group_size, task.base_arm->listing.benchmarks.size());
  if (!runs_by_test_case(task)) return max_group_size;
  const auto count = std::ranges::count(task.base_arm->listing.benchmarks, test_case_of(task.base), test_case_of);
  return std::clamp(std::size_t(count), std::size_t{1}, max_group_size);
}

double start_s(const Task& task) {
  return std::max(task.base_arm->listing.start_s, task.head_arm == nullptr ? 0 : task.head_arm->listing.start_s);
}

std::vector<std::vector<std::size_t>> groups_of(std::span<const Task* const> tasks) {
  std::vector<std::vector<std::size_t>> groups;
  std::vector<double> lengths_s;
  for (std::size_t i = 0; i < tasks.size(); ++i) {
    const Task& task = *tasks[i];
    std::size_t group = groups.size();
    if (can_be_grouped(task)) {
      const double max_length_s = group_timeout_fraction * task.base_arm->suite.limit_s;
      for (group = 0; group < groups.size(); ++group) {
        const Task& first = *tasks[groups[group][0]];
        const bool has_time = is_indivisible(task) || lengths_s[group] + measured_s(task) <= max_length_s;
        const bool has_room =
            task.base_arm->listing.measures_all || task.order || groups[group].size() < max_group_size;
        if (can_be_grouped(first) && can_share_launch(first, task) && has_room && has_time) break;
      }
    }
    if (group == groups.size()) {
      groups.emplace_back();
      lengths_s.push_back(0);
    }
    groups[group].push_back(i);
    lengths_s[group] += measured_s(task);
  }
  balance_groups(groups, lengths_s, tasks);
  return groups;
}

}  // namespace harness
