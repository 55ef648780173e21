#include "harness/compare/noise_notes.h"

#include <algorithm>

#include "harness/compare/warm_up_check.h"
#include "harness/gate/notes.h"
#include "harness/notices.h"
#include "harness/pairing/overlap.h"
#include "harness/process/private_folders.h"
#include "harness/stats/summary.h"

namespace harness {
namespace {

constexpr Notice<std::string, std::string> keeps_files{
    "W128",
    "it left {} for its later runs, so work that it caches there wasn't measured; to start each run without it, add to "
    "its [[suite]]: prepare = 'rm -rf \"{}\"'",
    {"file", "removed"}};

std::vector<std::vector<double>> batches_of(const PairedTask& task, std::size_t side) {
  std::vector<std::vector<double>> batches;
  for (const auto& pair : task.pairs) batches.push_back(primary_sample(pair[side]).values);
  return batches;
}

// Returns the ratio of the two versions' batch durations, at least 1. Iterations aren't compared, because a slower
// version needs fewer of them for the same time.
double unequal_batches(const PairedTask& task) {
  std::vector<double> ratios;
  for (const auto& [base, head] : task.pairs) {
    if (batch_s(base) > 0 && batch_s(head) > 0) ratios.push_back(batch_s(head) / batch_s(base));
  }
  if (ratios.empty()) return 1;
  const double middle = stats::median(ratios);
  return std::max(middle, 1 / middle);
}

std::vector<Finding> findings_of(const PairedTask& task) {
  std::vector<Finding> findings;
  const std::string& name = task.name();
  if (task.disturbed > 0) {
    const bool could_take_turns = task.task.pairing == Pairing::twin && can_pair(task.task, Pairing::lockstep);
    const auto& notice = could_take_turns ? notices::disturbed_together : notices::disturbed;
    findings.push_back(notice(name, task.disturbed, task.pairs.size(), task.disturbance, task.repeated));
  }
  if (const std::optional<Finding> changing = never_steady(task)) findings.push_back(*changing);
  const bool is_program = task.task.base_arm != nullptr && is_whole_program(task.task.base_arm->suite.kind);
  // Plain runs are long enough for warm caches, and a version that waits measures less on purpose.
  const bool should_be_equal = task.task.iterations == 0 && !is_program && !task.task.is_plain && !task.task.cpu_shares;
  if (const double ratio = unequal_batches(task); should_be_equal && ratio > 2)
    findings.push_back(notices::unequal_iterations(name, ratio));
  if (is_program && task.task.head_arm != nullptr && task.task.head_arm->suite.prepare.empty()) {
    if (const std::string file = left_in_own_folders(task.task.head_arm->suite); !file.empty())
      findings.push_back(keeps_files(name, file, file));
  }
  return findings;
}

}  // namespace

std::vector<Finding> add_noise_notes(std::span<BenchmarkState> states, bool is_one_build) {
  std::vector<Finding> findings;
  std::vector<BenchmarkState*> judged;
  std::vector<gate::Judged> all;
  for (BenchmarkState& state : states) {
    if (state.is_control || state.measured.pairs.empty() || !state.measured.failure.empty()) continue;
    std::ranges::copy(findings_of(state.measured), std::back_inserter(findings));
    judged.push_back(&state);
    all.push_back(state.judged);
  }
  const std::vector<bool> real = gate::small_changes(all);
  for (std::size_t i = 0; i < judged.size(); ++i) {
    const PairedTask& task = judged[i]->measured;
    judged[i]->remark = real[i] && !is_one_build ? "a real change, but within the tolerance"
                                                 : gate::noise_note(all[i], batches_of(task, 0), batches_of(task, 1));
    if (const std::string note = gate::load_note(all[i], contrast_of(task)); !note.empty())
      judged[i]->remark += (judged[i]->remark.empty() ? "" : "; ") + note;
  }
  return findings;
}

}  // namespace harness
