#include "harness/compare/metrics/shared_pairs.h"

#include <algorithm>
#include <vector>

#include "harness/compare/metrics/reported_metric.h"

namespace harness {

SharedPairs::Pool& SharedPairs::pool_of(const PairedTask& paired) {
  const Task& task = paired.task;
  const auto [entry, is_new] = pools_.try_emplace({task.head_arm, task.head.suite_name, task.is_long, task.pairing});
  if (is_new) entry->second.launched = {.task = task, .pair_s = paired.pair_s, .cores = paired.cores};
  return entry->second;
}

void SharedPairs::hand_out(PairedTask& task, BenchmarkState& metric) {
  Pool& pool = pool_of(task);
  const PairedTask& launched = pool.launched;
  for (std::size_t& used = pool.used[&metric]; task.pairs.size() < task.wanted && used < launched.pairs.size();) {
    auto pair = metric.metric->reduce(launched.pairs[used++]);
    if (pair) task.pairs.push_back(std::move(*pair));
    metric.pairs_without_metric += !pair;
  }
  std::tie(task.pair_s, task.together, task.cores) = std::tie(launched.pair_s, launched.together, launched.cores);
  if (task.pairs.size() >= task.wanted || launched.failure.empty()) return;
  std::tie(task.failure, task.base_failure, task.common_failure, task.may_have_collided) =
      std::tie(launched.failure, launched.base_failure, launched.common_failure, launched.may_have_collided);
}

bool SharedPairs::take(std::span<PairedTask* const> tasks, const Owners& owners, Launcher& launcher, Random& random,
                       Deadline deadline, const OnPair& on_pair) {
  std::vector<PairedTask*> to_launch;
  std::map<const PairedTask*, PairedTask*> launched_for;
  for (PairedTask* task : tasks) {
    BenchmarkState& owner = *owners.at(task);
    PairedTask& launched = owner.metric ? pool_of(*task).launched : *task;
    if (owner.metric) {
      hand_out(*task, owner);
      if (task->pairs.size() >= task->wanted) continue;
      // A metric may have asked for quieter pairs, but a collision overrules that.
      if (launched.task.turns_for != NoSharingReason::collision) launched.task = task->task;
      launched.wanted = std::max(launched.wanted, launched.pairs.size() + task->wanted - task->pairs.size());
      launched.tolerates_crashes = task->tolerates_crashes;
      launched.crashes[0] = std::max(launched.crashes[0], task->crashes[0]);
    }
    if (launched_for.try_emplace(&launched, task).second) to_launch.push_back(&launched);
  }
  const auto report = [&](PairedTask& launched, std::span<const Launch> pair) {
    on_pair(*launched_for.at(&launched), pair);
  };
  const bool is_in_time = take_pairs(to_launch, launcher, random, deadline, report);
  for (PairedTask* task : tasks) {
    if (owners.at(task)->metric) hand_out(*task, *owners.at(task));
  }
  for (PairedTask* launched : to_launch) launched->wanted = launched->pairs.size();
  return is_in_time;
}

}  // namespace harness
