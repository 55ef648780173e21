#include "harness/compare/memory/allocation_counts.h"

#include <algorithm>
#include <cmath>
#include <limits>
#include <utility>

#include "harness/model/memory_metrics.h"
#include "harness/pairing/call_cost.h"
#include "harness/pairing/groups.h"
#include "harness/pairing/parallel_for_each.h"
#include "harness/stats/summary.h"

namespace harness {
namespace {

using gate::AllocationShift;
using CountProblem = AllocationCount::Problem;

// A change of less than half a call per operation is an occasional cost that's amortised over many operations. Eight
// bytes is the smallest object size in most runtimes.
constexpr double min_calls_change = 0.5, min_bytes_change = 8, min_bytes_change_fraction = 0.01;
// A smaller change only counts if it adds up to this many calls over the whole run. A few extra calls may just be a
// container growing one more time.
constexpr double min_calls_change_per_run = 8;

// A count is the difference between two runs. A growing container reallocates more often in the first, which can turn
// one call per operation into 0.9. So a count within a few calls per run of a whole number is that number.
double rounded_calls(const AllocationCount& count) {
  constexpr double max_reallocations = 16, max_correction = 0.15;
  const double calls = count.calls.value_or(0), whole = std::round(calls), correction = std::abs(calls - whole);
  const bool is_whole = whole > 0 && correction <= max_correction && correction * count.operations <= max_reallocations;
  return is_whole ? whole : std::round(100 * calls) / 100;
}

JudgedAllocations judged_allocations(const AllocationState& state, stats::Contrast contrast, bool is_bytes,
                                     double least_change) {
  Series& series = contrast.series;
  series = series_of(state.task.base, state.task.base_arm->listing.lane);
  series.metric = is_bytes ? allocated_metric : "allocations";
  series.unit = is_bytes ? "B" : "allocations";
  series.kind = MetricKind::count;  // even for bytes, because a ratio couldn't describe a change from 0
  series.mode = Mode::insn;
  series.exact = true;
  series.primary = false;
  if (contrast.base.empty()) return {.contrast = std::move(contrast)};
  least_change = std::max(least_change, state.tolerance * stats::median(contrast.base));
  const AllocationShift shift = gate::allocation_shift(contrast.base, contrast.head, least_change);
  return {std::move(contrast), least_change, shift};
}

bool needs_allocation_pair(const AllocationState& state, bool needs_verdict) {
  constexpr std::size_t min_pairs_for_verdict = 2;
  if (state.failure || state.pairs.size() >= gate::allocation_pairs) return false;
  if (state.pairs.size() < (needs_verdict ? min_pairs_for_verdict : 1)) return true;
  return std::ranges::any_of(std::array{state.calls().shift, state.bytes().shift}, [&](AllocationShift shift) {
    return shift == AllocationShift::open || (needs_verdict && shift == AllocationShift::unsteady);
  });
}

std::optional<AllocationCount> problem_in(const std::array<CountedAllocations, 2>& pair) {
  const AllocationCount &base = pair[0].count, &head = pair[1].count;
  if (base.problem == CountProblem::failed && head.problem == CountProblem::failed)
    return AllocationCount::none_because(CountProblem::unsupported, head.why);
  if (base.problem == head.problem) return base.problem == CountProblem::none ? std::nullopt : std::optional(head);
  // A change that makes a benchmark uncountable mustn't be treated as if the benchmark had never been countable.
  AllocationCount worse = head.problem != CountProblem::none ? head : base;
  if (worse.problem == CountProblem::unsupported) worse.problem = CountProblem::failed;
  return worse;
}

void add_allocation_pair(AllocationState& state, std::array<CountedAllocations, 2> pair, bool is_rough) {
  state.has_first_look = true;
  state.failure = problem_in(pair);
  if (state.failure) return;
  if (const std::optional<gate::LeakRun> run = leak_run_of(pair))
    state.may_leak = gate::judge_leak({&*run, 1}, 0).call == gate::LeakCall::open;
  state.pairs.push_back(std::move(pair));
  // A rough pair only screens for changes. If it suggests one, discard it and count again precisely.
  if (is_rough && needs_allocation_pair(state, false)) state.pairs.clear();
}

std::vector<std::vector<AllocationState*>> counting_groups(const std::vector<AllocationState*>& states) {
  std::vector<std::vector<AllocationState*>> groups;
  for (const auto& positions : groups_of(states, [](const AllocationState* one) -> const Task& { return one->task; })) {
    const Task& first = states[positions[0]]->task;
    const AllocationCounter& counter = *allocation_counter_of(first.base_arm->suite.kind);
    const bool can_share_process = counter.takes_several(first.base_arm->suite, first.base_arm->listing) &&
                                   counter.takes_several(first.head_arm->suite, first.head_arm->listing);
    for (const std::size_t position : positions) {
      if (!can_share_process || position == positions[0]) groups.emplace_back();
      groups.back().push_back(states[position]);
    }
  }
  return groups;
}

// Counts one more pair for each benchmark, until time runs out.
void take_allocation_round(const std::vector<AllocationState*>& states, bool is_rough, Deadline end, Launcher& launcher,
                           Random& random) {
  const std::vector<std::vector<AllocationState*>> groups = counting_groups(states);
  AllocationRound round_template = new_allocation_round(launcher, random);
  round_template.excludes_fixed_costs = !is_rough;
  const bool fit_one_core = std::ranges::all_of(states, [](const auto* state) { return fits_one_core(state->task); });
  Launcher& untimed_launcher = *launcher.untimed_places().at(0);
  parallel_for_each<AllocationRound>(
      groups.size(), fit_one_core ? (round_template.cores.size() + 1) / 2 : 1, [&] { return launcher.now() < end; },
      [&](std::size_t group, std::size_t /*core*/) {
        AllocationRound round = round_template;
        for (const AllocationState* state : groups[group]) round.tasks.push_back(&state->task);
        untimed_launcher.count_allocations(round);
        return round;
      },
      [&](std::size_t group, AllocationRound round) {
        for (std::size_t i = 0; i < groups[group].size(); ++i) {
          AllocationState& state = *groups[group][i];
          if (round.results.empty()) {
            state.failure = AllocationCount::none_because(CountProblem::unsupported, "no processes are started here");
          } else {
            add_allocation_pair(state, std::move(round.results[i]), is_rough && chooses_operations(state.task));
          }
        }
      });
}

// Removes the benchmarks whose operations are too slow to count in the remaining time. A deadline alone isn't enough,
// because one process counts a whole group, and isn't interrupted.
void drop_too_slow_to_count(std::vector<AllocationState*>& states, double left_s) {
  constexpr double versions = 2, fewest_operations = 4;  // including warm-up operations
  std::vector<AllocationState*> kept;
  for (AllocationState* state : states) {
    const double cost_s = versions * (state->task.prepared_s + fewest_operations * state->task.operation_s);
    if (cost_s > left_s) continue;
    left_s -= cost_s;
    kept.push_back(state);
  }
  states = std::move(kept);
}

}  // namespace

JudgedAllocations AllocationState::calls() const {
  stats::Contrast rounded, exact;
  double fewest_operations = std::numeric_limits<double>::infinity();
  for (const auto& [base, head] : pairs) {
    if (!base.count.calls || !head.count.calls) continue;
    rounded.base.push_back(rounded_calls(base.count));
    rounded.head.push_back(rounded_calls(head.count));
    exact.base.push_back(*base.count.calls);
    exact.head.push_back(*head.count.calls);
    fewest_operations = std::min({fewest_operations, base.count.operations, head.count.operations});
  }
  const auto shows_change = [](const JudgedAllocations& judged) {
    return judged.is_clear() || judged.shift == AllocationShift::open;
  };
  JudgedAllocations large = judged_allocations(*this, std::move(rounded), false, min_calls_change);
  if (!judges_small_changes || shows_change(large)) return large;
  JudgedAllocations small =
      judged_allocations(*this, std::move(exact), false, min_calls_change_per_run / fewest_operations);
  return shows_change(small) ? std::move(small) : std::move(large);
}

JudgedAllocations AllocationState::bytes() const {
  stats::Contrast contrast;
  double least_change = min_bytes_change;
  for (const auto& [base, head] : pairs) {
    contrast.base.push_back(std::round(base.count.bytes));
    contrast.head.push_back(std::round(head.count.bytes));
    // If calls aren't counted, the bytes alone have to reveal one extra small object.
    least_change = std::max({least_change, base.count.bytes_error, head.count.bytes_error,
                             base.count.calls ? min_bytes_change_fraction * base.count.bytes : 0});
  }
  return judged_allocations(*this, std::move(contrast), true, least_change);
}

AllocationRound new_allocation_round(Launcher& launcher, Random& random) {
  AllocationRound round;
  for (const Launcher* core_launcher : launcher.places()) round.cores.push_back(core_launcher->core());
  round.seed = std::uint32_t(1 + random() % 0x7ffffffe);
  return round;
}

std::optional<gate::LeakRun> leak_run_of(const std::array<CountedAllocations, 2>& pair, const char* metric) {
  gate::LeakRun run;
  for (std::size_t side = 0; side < 2; ++side) {
    const auto found = pair[side].count.heap.figures.find(metric);
    if (found == pair[side].count.heap.figures.end()) return std::nullopt;
    run[side] = {found->second.bytes, found->second.operations, found->second.error_bytes};
  }
  return run;
}

Task task_for_counting(Task task, double operation_s) {
  Task counting;
  counting.base = std::move(task.base);
  counting.head = std::move(task.head);
  counting.base_arm = task.base_arm;
  counting.head_arm = task.head_arm;
  counting.iterations = task.iterations;
  counting.prepared_s = task.prepared_s;
  counting.pairing = task.pairing;
  counting.turns_for = task.turns_for;
  counting.operation_s = std::max(operation_s, task.operation_s);
  if (task.call_cost.untimed_s > 0) counting.operation_s = std::max(counting.operation_s, whole_call_s(task.call_cost));
  counting.call_cost = task.call_cost;
  counting.measured_s = task.measured_s;
  counting.equal_calls = task.equal_calls;
  // A counting process has one number of iterations and one time for all of its benchmarks.
  const bool needs_own_length = task.prepared_s > 0 || task.iterations > 0 || overrun_factor(task.call_cost) > 1;
  counting.grouping = needs_own_length ? Grouping::never : Grouping::always;
  return counting;
}

void take_allocation_pairs(std::span<AllocationState> states, const AllocationPlan& plan, Launcher& launcher,
                           Random& random) {
  for (bool is_first = true; launcher.now() < plan.end; is_first = false) {
    std::vector<AllocationState*> pending;
    for (AllocationState& state : states) {
      if ((is_first || state.has_first_look) && needs_allocation_pair(state, plan.needs_verdicts))
        pending.push_back(&state);
    }
    const Deadline end = is_first ? std::min(plan.first_looks_end, plan.end) : plan.end;
    if (is_first && !plan.needs_verdicts) drop_too_slow_to_count(pending, seconds_until(launcher, end));
    if (pending.empty()) return;
    take_allocation_round(pending, is_first && !plan.needs_verdicts, end, launcher, random);
  }
}

std::optional<std::array<AllocationCount, 2>> count_by_function(const Task& task, Launcher& launcher, Random& random) {
  AllocationRound round = new_allocation_round(launcher, random);
  round.tasks = {&task};
  round.finds_functions = true;
  if (!launcher.untimed_places().at(0)->count_allocations(round) || problem_in(round.results[0])) return std::nullopt;
  return std::array{round.results[0][0].count, round.results[0][1].count};
}

}  // namespace harness
