#include "harness/compare/times/core_sharing_notes.h"

#include <map>

#include "harness/compare/times/confirmation.h"
#include "harness/compare/times/paired_state.h"
#include "harness/model/notices.h"
#include "harness/process/protocol/runtime_traits.h"

namespace harness {
namespace {

const char* reason(NoSharingReason why) {
  switch (why) {
    case NoSharingReason::nothing:
      break;
    case NoSharingReason::not_loaded:
      return "the program can't load swarmperf's clock for a shared core, because it is static or set-uid, preloads a "
             "library of its own, or fails with that clock";
    case NoSharingReason::other_clock:
      return "the program does not read the time from the C library's steady clock";
    case NoSharingReason::several_threads:
      return "the program shares its work among threads or processes, or waits for theirs";
    case NoSharingReason::wrong_clock:
      return "swarmperf's clock for a shared core failed its self-check on this machine, or is missing";
    case NoSharingReason::tail_metric:
      return "the benchmark reports a percentile or a pause, which would include the other version's turns";
    case NoSharingReason::collision:
      return "two processes of the benchmark can't run at once, because they need the same port, file or lock";
  }
  return "";
}

}  // namespace

std::vector<Finding> core_sharing_notes(std::span<const TimeState> states) {
  std::map<std::string, std::vector<std::string>> names;  // by reason
  for (const TimeState& state : states) {
    // The first collision may not happen until the pairs that confirm a change.
    const Task& task =
        state.fresh.task.turns_for == NoSharingReason::collision ? state.fresh.task : state.measured.task;
    std::string why = reason(task.turns_for);
    if (why.empty() && task.base_arm != nullptr && !(task.base.twin && task.head.twin))
      why = why_no_clock(task.base_arm->suite.kind);
    if (!why.empty()) names[why].push_back(task.base.name);
  }
  std::vector<Finding> findings;
  findings.reserve(names.size());
  for (const auto& [why, benchmarks] : names) {
    findings.push_back(benchmarks.size() == 1 ? notices::takes_turns(benchmarks[0], why)
                                              : notices::several_take_turns(benchmarks[0], benchmarks.size() - 1, why));
  }
  return findings;
}

std::optional<Finding> busy_cores_note(std::span<const TimeState> states, double others_share) {
  static constexpr Notice<double, std::string> cores_were_busy{
      "W173",
      "other programs used {:.0f} % of the processors, which can hide lost parallelism in {}; measure again when they "
      "have ended",
      {"percent", "benchmarks"},
      Urgency::urgent};
  constexpr double busy_share = 0.15;
  std::vector<std::string> names;
  for (const TimeState& state : states) {
    const Task& task = state.measured.task;
    const bool has_threads =
        task.turns_for == NoSharingReason::several_threads || (!task.base.twin && !task.base.single_threaded);
    if (has_threads && !state.measured.pairs.empty() && !is_confirmed_slower(state) &&
        task.base_arm->suite.kind != SuiteKind::metric)
      names.push_back(state.name());
  }
  if (others_share < busy_share || names.empty()) return std::nullopt;
  return cores_were_busy("", 100 * others_share,
                         names.size() == 1 ? names[0] : fmt::format("{} and {} more", names[0], names.size() - 1));
}

}  // namespace harness
