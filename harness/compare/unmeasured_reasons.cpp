#include "harness/compare/unmeasured_reasons.h"

#include <fmt/format.h>

#include "harness/model/uncompared.h"
#include "harness/pairing/common_failure.h"

namespace harness {
namespace {

gate::Obstacle fails_in_both(const std::string& why, const std::string& base_failure) {
  return {VerdictKind::skipped, "fails in both versions: " + why, Unmeasured::failed_in_both, base_failure};
}

// Neither version is at fault, so this gives no verdict if nothing else was measured.
gate::Obstacle unreadable_in_both(const std::string& why) {
  return {VerdictKind::skipped, "swarmperf can't read its results in either version: " + why, Unmeasured::not_counted};
}

gate::Obstacle not_in_time(const Task& task) {
  constexpr double notable_ratio = 2;  // a busy machine seldom causes such a factor
  gate::Obstacle obstacle = harness::not_in_time();
  const double ratio = task.pilot_ratio;
  if (ratio >= notable_ratio)
    obstacle.why = fmt::format("took {:.1f} times as long in a single run, but was {}", ratio, obstacle.why);
  if (ratio <= 1 / notable_ratio)
    obstacle.why = fmt::format("ran {:.1f} times as fast in a single run, but was {}", 1 / ratio, obstacle.why);
  return obstacle;
}

// If the new version finished, it may have mended a hang, so that row only blocks if the project wants it to.
gate::Obstacle stopped_at_limit(const PairedTask& task) {
  const std::string advice = "; raise limit in its [[suite]]";
  if (task.base_failure.empty()) {
    return {VerdictKind::unsure, "swarmperf stopped the run of both versions: " + task.failure + advice,
            Unmeasured::not_counted};
  }
  return {VerdictKind::failed, "swarmperf stopped the run of the old version: " + task.base_failure + advice,
          Unmeasured::none, task.base_failure};
}

}  // namespace

gate::Obstacle why_not_run(const Task& task, const Launch& base_launch, const Effort& effort, Launcher& launcher,
                           Random& random) {
  const Launch head_launch = calibrate_head(task, effort, launcher, random);
  const std::string base_failure = base_launch.skipped ? "" : base_launch.failure;
  if (head_launch.failure.empty()) {  // A repair doesn't fail the gate.
    return {VerdictKind::added, uncompared_note(base_launch.failure),
            base_launch.skipped ? Unmeasured::skipped : Unmeasured::failed, base_failure};
  }
  if (was_stopped_at_limit(base_launch, *task.base_arm) && was_stopped_at_limit(head_launch, *task.head_arm))
    return stopped_at_limit({.task = task, .failure = head_launch.failure});
  if (base_launch.has_unreadable_results && head_launch.has_unreadable_results)
    return unreadable_in_both(head_launch.failure);
  const std::string common = common_failure(task, base_launch, head_launch);
  if (!base_launch.skipped && !common.empty()) return fails_in_both(common, base_failure);
  if (!base_launch.skipped)
    return {VerdictKind::failed, "base: " + base_launch.failure, Unmeasured::none, base_failure};
  if (!head_launch.skipped) return {VerdictKind::failed, "head: " + head_launch.failure};
  return {VerdictKind::skipped, head_launch.failure};
}

gate::Obstacle why_no_pairs(const PairedTask& task) {
  if (task.failure.empty()) return not_in_time(task.task);
  if (task.has_timed_out) return stopped_at_limit(task);
  if (task.has_unreadable_results) return unreadable_in_both(task.base_failure);
  if (!task.common_failure.empty()) return fails_in_both(task.common_failure, task.base_failure);
  std::string advice;
  if (!task.pairs.empty() && !task.base_failure.empty()) {
    advice = fmt::format("; it had worked in {} processes, so it fails now and then, also without this change",
                         2 * task.pairs.size());
  } else if (!task.pairs.empty() && task.may_have_collided) {
    advice = fmt::format("; it had worked in {} processes, so it may only fail now and then", 2 * task.pairs.size());
  }
  if (task.may_have_collided)
    advice += "; both versions ran at the same time; to rule that out as the cause, see swarmperf explain N060";
  return {VerdictKind::failed, task.failure + advice, Unmeasured::none, task.base_failure};
}

gate::Obstacle not_in_time() {
  return {VerdictKind::unsure, "not measured, because time ran out; allow more time", Unmeasured::no_time};
}

}  // namespace harness
