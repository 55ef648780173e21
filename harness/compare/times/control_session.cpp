#include "harness/compare/times/control_session.h"

#include <algorithm>
#include <cmath>

#include "harness/compare/times/paired_state.h"
#include "harness/model/notices.h"
#include "harness/pairing/controls.h"

namespace harness {

namespace {

// Only the facts name the self-check, because its name means nothing to users.
constexpr Notice<std::string, std::size_t, std::size_t> ended_before_self_check{
    notices::self_check_unfinished.code,
    "the self-check only got {1} of its {2} pairs, so this result is unchecked; allow more time",
    {"check", "pairs", "wanted"}};

// The injected slowdown is twice the tolerance. The control suite takes whole percentages, up to 1000.
int injected_percent_for(double tolerance) { return int(std::ceil(std::clamp(200 * tolerance - 1e-9, 1.0, 1000.0))); }

}  // namespace

std::vector<Task> control_tasks(double tolerance, Launcher& launcher, std::vector<std::unique_ptr<Arm>>& arms) {
  const int injected_percent = injected_percent_for(tolerance);
  std::vector<Task> tasks;
  for (const int injected : {0, injected_percent}) {
    auto task = control_task("compute", 0, injected, launcher, arms);
    if (!task) continue;
    task->base.name = task->head.name = injected > 0 ? planted_control : unchanged_control;
    tasks.push_back(std::move(*task));
  }
  return tasks;
}

std::vector<Finding> judge_controls(std::span<const SelfCheckState> states) {
  std::vector<Finding> failed;
  for (const SelfCheckState& state : states) {
    const PairedTask& task = state.measured;
    const bool injected = state.has_planted_slowdown();
    const gate::Judgement& j = state.judged.judgement;
    const double measured_percent = 100 * std::expm1(j.estimate);
    if (!task.failure.empty()) {
      failed.push_back(notices::self_check_broke("control", task.failure));
    } else if (!injected && (j.call == gate::Call::suspect || j.call == gate::Call::faster)) {
      failed.push_back(notices::saw_identical_code_change("control", measured_percent, task.pairs.size()));
    } else if (injected && j.call == gate::Call::same) {
      failed.push_back(notices::missed_injected_slowdown("control", injected_percent_for(state.tolerance.share),
                                                         measured_percent, task.pairs.size()));
    }
  }
  return failed;
}

std::vector<Finding> unfinished_controls(std::span<const SelfCheckState> states) {
  std::vector<Finding> found;
  for (const SelfCheckState& state : states) {
    const std::size_t pairs = state.measured.pairs.size(), wanted = gate::looks.front().pairs;
    if (!state.measured.failure.empty() || pairs >= wanted) continue;
    found.push_back(ended_before_self_check("", state.name(), pairs, wanted));
  }
  return found;
}

}  // namespace harness
