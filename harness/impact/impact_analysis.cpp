#include "harness/impact/impact_analysis.h"

#include <fmt/format.h>

#include <array>
#include <utility>

#include "harness/impact/breakpoint_probe.h"
#include "harness/impact/full_trials.h"
#include "harness/notices.h"

namespace harness {
namespace {

std::pair<const Listing*, std::string> key_of(const Task& task) {
  return {&task.head_arm->listing, task.head.suite_name};
}

Finding may_be_unchanged(std::size_t benchmarks, const std::string& why) {
  return (benchmarks == 1 ? notices::one_may_be_unchanged : notices::some_may_be_unchanged)("", benchmarks, why);
}

bool is_proven_unchanged(const CodeImpact& code) {
  return code.is_unchanged && code.missing_trial == MissingTrial::none;
}

// Collects why benchmarks are measured although they may be unchanged, and why others aren't although files changed.
class Reasons {
 public:
  void add(const CodeImpact& found) {
    if (!found.doubt.empty()) ++doubts_[found.doubt];
    if (is_proven_unchanged(found)) commented_.insert(found.commented.begin(), found.commented.end());
  }

  std::vector<Finding> findings() const {
    std::vector<Finding> findings;
    findings.reserve(doubts_.size() + 1);
    for (const auto& [why, count] : doubts_) findings.push_back(may_be_unchanged(count, why));
    if (!commented_.empty()) {
      const std::size_t others = commented_.size() - 1;
      findings.push_back(notices::only_comments_changed(
          "", *commented_.begin() + (others == 0 ? "" : fmt::format(" and {} more", others))));
    }
    return findings;
  }

 private:
  std::map<std::string, std::size_t> doubts_;
  std::set<std::string> commented_;
};

}  // namespace

void ImpactAnalysis::take(const Task& task) {
  evidence_.push_back({.contrast = {series_of(task.base, task.base_arm->listing.lane), {}, {}},
                       .tolerance = tolerance_,
                       .runs_unchanged_code = true});
}

std::vector<Finding> ImpactAnalysis::leave_out(std::vector<Task>& tasks, CodeComparison code) {
  code_ = std::make_shared<CodeComparison>(std::move(code));
  const bool has_two_commits = code_->footprints()[0] != nullptr && code_->folders()[0] != code_->folders()[1];
  Reasons reasons;
  std::erase_if(tasks, [&](const Task& task) {
    one_task_of_.try_emplace(task.head_arm, task);
    const CodeImpact& found = reached_[key_of(task)] = code_->of(task);
    reasons.add(found);
    // A comparison that is split into parts divides the remaining tasks, so they mustn't depend on cached trials.
    const bool may_need_trial = has_two_commits && !is_whole_program(task.head_arm->suite.kind);
    const bool is_left_out = is_proven_unchanged(found) && !may_need_trial;
    if (is_left_out) take(task);
    return is_left_out;
  });
  return reasons.findings();
}

std::vector<Finding> ImpactAnalysis::leave_out_unentered(std::vector<Task>& tasks, Tools& tools, Random& random,
                                                         double limit_s, std::size_t max_cores) {
  std::set<std::pair<const Listing*, std::string>> left_out;
  std::vector<TrialCandidate> candidates;
  for (const Task& task : tasks) {
    const auto found = reached_.find(key_of(task));
    if (found == reached_.end()) continue;
    if (is_proven_unchanged(found->second)) {
      left_out.insert(key_of(task));
      continue;
    }
    // A command may start child processes, and needn't report that one of them hit a trap.
    if (found->second.is_unchanged || (found->second.altered && !is_whole_program(task.head_arm->suite.kind)))
      candidates.push_back({&task, &found->second});
  }
  Reasons reasons;
  std::size_t untried = 0;
  const auto footprints = code_ ? code_->footprints() : std::array<Footprints*, 2>();
  if (const auto [base, head] = footprints; !candidates.empty() && base != nullptr && head != nullptr) {
    const Footprints::TraceResult traced = run_full_trials(candidates, *base, *head, tools, limit_s, max_cores);
    untried = traced.untried;
    for (const TrialCandidate& candidate : candidates) {
      const Task& task = *candidate.task;
      const bool avoids_traps =
          candidate.code->altered && traced.succeeded.contains({task.head_arm, task.head.suite_name});
      const CodeImpact& found = reached_[key_of(task)] = code_->of(task);
      reasons.add(found);
      if (is_proven_unchanged(found) || (avoids_traps && found.altered)) left_out.insert(key_of(task));
    }
  } else if (!candidates.empty()) {
    std::vector<ProbeCandidate> trapped;
    trapped.reserve(candidates.size());
    for (const TrialCandidate& candidate : candidates) trapped.push_back({candidate.task, *candidate.code->altered});
    const ProbeResults probes = run_breakpoint_probes(trapped, tools, random, limit_s, max_cores);
    untried = probes.untried;
    for (std::size_t i = 0; i < trapped.size(); ++i) {
      if (probes.found[i]) left_out.insert(key_of(*trapped[i].task));
    }
  }
  std::erase_if(tasks, [&](const Task& task) {
    if (left_out.contains(key_of(task))) take(task);
    return left_out.contains(key_of(task));
  });
  std::vector<Finding> findings = reasons.findings();
  if (untried > 0) findings.push_back(may_be_unchanged(untried, "time ran out before a trial could show it"));
  return findings;
}

std::map<std::string, bool> ImpactAnalysis::changed_script_functions(std::span<const Task> measured) const {
  if (!code_ || code_->footprints()[0] == nullptr || code_->footprints()[1] == nullptr) return {};
  for (const Task& task : measured) {
    const Footprint& footprint = code_->footprints()[1]->of(*task.head_arm, task.head);
    if (footprint.functions.empty() || !knows_cause(task)) return {};
  }
  std::map<std::string, bool> changed;
  for (const auto& [arm, task] : one_task_of_) {
    for (const auto& [name, has_run] : code_->changed_script_functions(task)) changed[name] = changed[name] || has_run;
  }
  return changed;
}

bool ImpactAnalysis::knows_cause(const Task& task) const {
  const auto found = reached_.find(key_of(task));
  return found != reached_.end() && found->second.doubt.empty() && found->second.may_read.empty();
}

std::vector<std::string> ImpactAnalysis::changed_functions(const Task& task) const {
  const auto found = reached_.find(key_of(task));
  return found == reached_.end() ? std::vector<std::string>() : found->second.changed;
}

}  // namespace harness
