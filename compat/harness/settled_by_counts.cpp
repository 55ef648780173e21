// Implements settle_by_counts() for programs that were written for an earlier version.
#include "harness/compare/times/settled_by_counts.h"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "harness/pairing/counted.h"
#include "harness/pairing/extrapolation.h"
#include "harness/pairing/same_work.h"

namespace harness {
namespace {

// Whether the benchmark can prepare its data within the limit, although counting slows it down.
bool prepares_within(const Task& task, double limit_s) {
  constexpr double counter_slowdown = 50;
  return counter_slowdown * task.prepared_s < std::min(limit_s, task.base_arm->suite.limit_s);
}

std::vector<BenchmarkState*> countable_undecided(std::span<BenchmarkState> states, double limit_s, const Policy& policy,
                                                 Date today) {
  std::vector<BenchmarkState*> undecided;
  for (BenchmarkState& state : states) {
    // A few operations under the counter show neither waiting nor rare costs.
    if (state.measured.task.is_plain || state.measured.task.cpu_shares) continue;
    if (!state.is_control && gate::is_open_to_counts(evidence_of(state), policy, today) &&
        uncountable(state.measured.task).empty() && prepares_within(state.measured.task, limit_s)) {
      undecided.push_back(&state);
    }
  }
  std::stable_sort(undecided.begin(), undecided.end(), [](const BenchmarkState* a, const BenchmarkState* b) {
    return a->judged.judgement.hi > b->judged.judgement.hi;
  });
  return undecided;
}

// Returns false if the benchmark can't be counted, so that it stays undecided.
bool does_same_work(const BenchmarkState& state, const CountingContext& context, double limit_s) {
  const Task& task = state.measured.task;
  const std::vector<CountedLaunch> both =
      context.tools.launcher.counted(task, 0, counted_operations(task, context.effort), Misses::simulated, limit_s);
  std::vector<Launch> launches;
  for (const CountedLaunch& counted : both) {
    if (!counted.launch.failure.empty()) return false;
    launches.push_back(counted.launch);
  }
  context.tools.store.add(context.session, launches);
  return is_same_work(both[0].counts, both[1].counts, state.tolerance.share);
}

}  // namespace

void settle_by_counts(std::span<BenchmarkState> states, const CountingContext& context, const Policy& policy,
                      Date today) {
  if (context.limit_s <= 0 || !context.tools.launcher.counting_obstacle().empty()) return;
  const std::vector<BenchmarkState*> undecided = countable_undecided(states, context.limit_s, policy, today);
  if (undecided.empty()) return;
  context.tools.listener.say(
      fmt::format("count  the instructions of {}, because times alone don't settle {}",
                  undecided.size() == 1 ? undecided[0]->name() : fmt::format("{} benchmarks", undecided.size()),
                  undecided.size() == 1 ? "it" : "them"));
  const Deadline start = context.tools.launcher.now();
  for (std::size_t i = 0; i < undecided.size(); ++i) {
    const double spent_s = seconds_since(context.tools.launcher, start);
    if (spent_s >= context.limit_s) return;
    context.tools.listener.show(double(i) / double(undecided.size()), extrapolate_left_s(spent_s, i, undecided.size()),
                                "counting " + undecided[i]->name());
    undecided[i]->does_same_work = does_same_work(*undecided[i], context, context.limit_s - spent_s);
  }
}

}  // namespace harness
