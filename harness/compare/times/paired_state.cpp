#include "harness/compare/times/paired_state.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "harness/compare/times/confirmation.h"
#include "harness/compare/times/long_runs.h"
#include "harness/compare/unmeasured_reasons.h"
#include "harness/gate/policy.h"
#include "harness/gate/work_per_operation.h"
#include "harness/runs/work_normalisation.h"
#include "harness/versions/benchmark_selection.h"

namespace harness {
namespace {

// Checks whether an operation handles more or less data than in the old version. One pair suffices, because the amount
// is the same in all pairs.
gate::ChangedWork changed_work_of(const PairedTask& task) {
  gate::Work base, head;
  if (task.pairs.empty()) return {};
  gate::add_work(task.pairs[0][0], base);
  gate::add_work(task.pairs[0][1], head);
  return gate::changed_work(base, head);
}

}  // namespace

std::vector<const std::array<Launch, 2>*> PairedState::all_pairs() const {
  std::vector<const std::array<Launch, 2>*> all;
  for (const PairedTask* task : {&measured, &long_runs.paired, &fresh, &long_runs.replaced}) {
    for (const auto& pair : task->pairs) all.push_back(&pair);
  }
  return all;
}

std::string PairedState::difference_text(double difference) const {
  return fmt::format("{:+.1f} %", 100 * std::expm1(difference));
}

gate::Tolerance TimeState::tolerance_for(const gate::Contrast& contrast, const Policy& policy) const {
  return gate::tolerance_of(policy, contrast.series, contrast.base);
}

bool SelfCheckState::has_planted_slowdown() const {
  return measured.task.base_arm->suite.command != measured.task.head_arm->suite.command;
}

gate::Evidence evidence_of(const PairedState& state) {
  const PairedTask& task = state.measured;
  if (!task.failure.empty() || task.pairs.empty()) return unmeasured(task.task, why_no_pairs(task));
  Note remark = method_note(state) + state.remark;
  for (const PairedTask* each : {&task, &state.long_runs.paired, &state.fresh}) {
    if (!each->failure.empty() || each->base_failure.empty()) continue;
    const bool is_once = each->crashes[0] + each->crashes[1] <= 1;
    const char* const how_often =
        is_once ? "the old version failed once: " : "it fails now and then, also in the old version: ";
    remark += {Reason::flaky, how_often + each->base_failure};
    break;
  }
  constexpr const char* unscaled = "it reports another amount of work, but wasn't edited, so its times aren't scaled";
  for (const Finding& work : findings_of(changed_work_of(task)))
    remark += {Reason::changed_work, task.task.has_equal_files ? unscaled : work.text};
  const std::optional<PooledPairs>& pooled = state.pooled;
  return {
      .contrast = pooled ? pooled->contrast : contrast_of(task),
      .judged = pooled ? pooled->judged : state.judged,
      .tolerance = state.tolerance.share,
      .pairing = task.task.pairing,
      .recheck = pooled ? std::nullopt : state.recheck,
      .fresh = pooled ? gate::Contrast() : contrast_of(state.fresh),
      .remark = std::move(remark),
      .lacks_long_run = state.long_runs.is_needed || (state.long_runs.lacks_plain_pair && !is_confirmed_slower(state)),
      .has_open_plain_pair = state.long_runs.is_left_open,
      .long_run_contradiction = state.long_runs.contradiction,
      .far_slower_pairs = state.far_slower_pairs,
      .lacks_pairs = pooled && pooled->awaits_confirmation,
      .slow_runs = state.slow_runs,
      .is_slower_by_mean = state.is_slower_by_mean};
}

std::size_t first_look_of(const Task& task) {
  return task.seen ? 1 : std::max(gate::looks.front().pairs, task.min_pairs);
}

gate::Contrast contrast_of(const PairedTask& task) {
  gate::Contrast values = primary_values(task);
  const double growth = task.task.has_equal_files ? 1 : gate::growth(values.series, changed_work_of(task));
  for (double& head : values.head) head /= growth;
  for (auto& [base, head] : values.compared) head /= growth;
  return values;
}

}  // namespace harness
