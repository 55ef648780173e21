#include "harness/session/not_run.h"

#include <fmt/format.h>

#include "harness/launches/common_failure.h"

namespace harness {
namespace {

gate::Obstacle fails_in_both(const std::string& why, const std::string& base_failure) {
  return {VerdictKind::skipped, "fails in both versions: " + why, Unmeasured::failed_in_both, base_failure};
}

gate::Obstacle not_in_time(const Task& task) {
  constexpr double worth_telling = 2;  // a busy machine seldom makes such a difference
  gate::Obstacle obstacle = harness::not_in_time();
  const double ratio = task.pilot_ratio;
  if (ratio >= worth_telling)
    obstacle.why = fmt::format("took {:.1f} times as long in a single trial, but was {}", ratio, obstacle.why);
  if (ratio <= 1 / worth_telling)
    obstacle.why = fmt::format("ran {:.1f} times as fast in a single trial, but was {}", 1 / ratio, obstacle.why);
  return obstacle;
}

}  // namespace

gate::Obstacle why_not_run(const Task& task, const Launch& of_base, const Effort& effort, Launcher& launcher,
                           Random& random) {
  const Launch of_head = pilot_head(task, effort, launcher, random);
  const std::string base_failure = of_base.skipped ? "" : of_base.failure;
  // What the change repaired is told and fails nothing, as what only head has.
  if (of_head.failure.empty())
    return {VerdictKind::added, "only the new version runs; the old one: " + of_base.failure, Unmeasured::none,
            base_failure};
  const std::string common = common_failure(task, of_base, of_head);
  if (!of_base.skipped && !common.empty()) return fails_in_both(common, base_failure);
  if (!of_base.skipped) return {VerdictKind::failed, "base: " + of_base.failure, Unmeasured::none, base_failure};
  if (!of_head.skipped) return {VerdictKind::failed, "head: " + of_head.failure};
  return {VerdictKind::skipped, of_head.failure};
}

gate::Obstacle why_no_pairs(const PairedTask& task) {
  if (task.failure.empty()) return not_in_time(task.task);
  if (!task.common_failure.empty()) return fails_in_both(task.common_failure, task.base_failure);
  const char* const advice =
      task.may_have_collided
          ? "; it had worked before, so it may have collided with the other version: swarmperf explain N060"
          : "";
  return {VerdictKind::failed, task.failure + advice, Unmeasured::none, task.base_failure};
}

gate::Obstacle not_in_time() {
  return {VerdictKind::unsure, "not measured, because time ran out; allow more time", Unmeasured::no_time};
}

}  // namespace harness
