#include "harness/compare/metrics/shared_pairs.h"

#include <algorithm>
#include <vector>

namespace harness {

SharedPairs::SharedPairs(std::span<MetricState> metrics, Launcher& launcher, Random& random)
    : launcher_(launcher), random_(random) {
  for (MetricState& state : metrics)
    owners_[&state.measured] = owners_[&state.fresh] = owners_[&state.long_runs.paired] = &state;
}

SharedPairs::Pool& SharedPairs::pool_of(const PairedTask& paired) {
  const Task& task = paired.task;
  const auto [entry, is_new] = pools_.try_emplace({task.head_arm, task.head.suite_name, task.is_long, task.pairing});
  if (is_new) entry->second.launched = {.task = task, .pair_s = paired.pair_s, .cores = paired.cores};
  return entry->second;
}

void SharedPairs::hand_out(PairedTask& task) {
  MetricState& state = *owners_.at(&task);
  Pool& pool = pool_of(task);
  const PairedTask& launched = pool.launched;
  for (std::size_t& used = pool.used[&state]; task.pairs.size() < task.wanted && used < launched.pairs.size();) {
    auto pair = state.metric.reduce(launched.pairs[used++]);
    if (pair) task.pairs.push_back(std::move(*pair));
    state.pairs_without_metric += !pair;
  }
  std::tie(task.pair_s, task.together, task.cores) = std::tie(launched.pair_s, launched.together, launched.cores);
  if (task.pairs.size() >= task.wanted || launched.failure.empty()) return;
  std::tie(task.failure, task.base_failure, task.common_failure, task.may_have_collided) =
      std::tie(launched.failure, launched.base_failure, launched.common_failure, launched.may_have_collided);
  task.has_timed_out = launched.has_timed_out;
}

bool SharedPairs::take(std::span<PairedTask* const> tasks, Deadline deadline, const OnPair& on_pair) {
  std::vector<PairedTask*> to_launch;
  std::map<const PairedTask*, PairedTask*> launched_for;
  for (PairedTask* task : tasks) {
    PairedTask& launched = pool_of(*task).launched;
    hand_out(*task);
    if (task->pairs.size() >= task->wanted) continue;
    // A metric may have asked for quieter pairs, but a collision overrules that.
    if (launched.task.turns_for != NoSharingReason::collision) launched.task = task->task;
    launched.wanted = std::max(launched.wanted, launched.pairs.size() + task->wanted - task->pairs.size());
    launched.tolerates_crashes = task->tolerates_crashes;
    launched.crashes[0] = std::max(launched.crashes[0], task->crashes[0]);
    if (launched_for.try_emplace(&launched, task).second) to_launch.push_back(&launched);
  }
  const auto report = [&](PairedTask& launched, std::span<const Launch> pair) {
    on_pair(*launched_for.at(&launched), pair);
  };
  const bool is_in_time = take_pairs(to_launch, launcher_, random_, deadline, report);
  for (PairedTask* task : tasks) hand_out(*task);
  for (PairedTask* launched : to_launch) launched->wanted = launched->pairs.size();
  return is_in_time;
}

}  // namespace harness
