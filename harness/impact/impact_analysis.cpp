#include "harness/impact/impact_analysis.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <functional>
#include <iterator>
#include <map>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "harness/git/file_kinds.h"
#include "harness/impact/breakpoint_probe.h"
#include "harness/impact/code_comparison.h"
#include "harness/impact/full_trials.h"
#include "harness/impact/suspects.h"
#include "harness/model/notices.h"
#include "harness/versions/benchmark_selection.h"
#include "harness/versions/file_footprints.h"
#include "harness/versions/measurement_tools.h"

namespace harness {
namespace {

std::pair<const Listing*, std::string> key_of(const Task& task) {
  return {&task.head_arm->listing, task.head.suite_name};
}

Finding may_be_unchanged(std::size_t benchmarks, const std::string& why) {
  return (benchmarks == 1 ? notices::one_may_be_unchanged : notices::some_may_be_unchanged)("", benchmarks, why);
}

// Says why benchmarks are measured although they may be unchanged, and why others are skipped although files changed.
std::vector<Finding> impact_findings(const std::map<std::string, std::size_t>& counts_by_doubt,
                                     const std::set<std::string>& commented) {
  std::vector<Finding> findings;
  findings.reserve(counts_by_doubt.size() + 1);
  for (const auto& [why, count] : counts_by_doubt) findings.push_back(may_be_unchanged(count, why));
  if (!commented.empty()) {
    const std::size_t others = commented.size() - 1;
    findings.push_back(notices::only_comments_changed(
        "", *commented.begin() + (others == 0 ? "" : fmt::format(" and {} more", others))));
  }
  return findings;
}

bool may_be_spared(const Task& task, const CodeImpact& impact) {
  // A command may start child processes, and might not report that one of them hit a trap.
  return impact.missing_trial != MissingTrial::none || (impact.altered && !is_whole_program(task.head_arm->suite.kind));
}

// Existing builds have no footprints, so only their changed functions are watched. Returns how many weren't tried.
std::size_t probe_existing_builds(std::span<TrialCandidate> candidates, Tools& tools, Random& random, double limit_s,
                                  std::size_t max_cores) {
  std::vector<ProbeCandidate> trapped;
  trapped.reserve(candidates.size());
  for (const TrialCandidate& candidate : candidates) trapped.push_back({candidate.task, *candidate.impact->altered});
  const ProbeResults probes = run_breakpoint_probes(trapped, tools, random, limit_s, max_cores);
  for (std::size_t i = 0; i < candidates.size(); ++i)
    candidates[i].outcome = probes.found[i] ? TrialOutcome::spared : TrialOutcome::futile;
  return probes.untried;
}

}  // namespace

void ImpactAnalysis::take(const Task& task) {
  evidence_.push_back({.contrast = {series_of(task.base, task.base_arm->listing.lane), {}, {}},
                       .tolerance = tolerance_,
                       .runs_unchanged_code = true});
  commented_.merge(std::set(reached_.at(key_of(task)).commented));
  const auto [base, head] = code_->footprints();
  if (base == nullptr || head == nullptr || code_->folders()[0] == code_->folders()[1]) return;
  // Both versions behave alike, so a benchmark that skipped the full trial of one would skip the other's, too.
  for (const auto& [footprint, name] : {std::pair(base->known(*task.base_arm, task.base), task.base.suite_name),
                                        std::pair(head->known(*task.head_arm, task.head), task.head.suite_name)}) {
    if (footprint == nullptr) continue;
    if (const auto skipped = footprint->skipped.find(name); skipped != footprint->skipped.end())
      evidence_.back() = unmeasured(task, {VerdictKind::skipped, skipped->second});
  }
}

std::vector<Finding> ImpactAnalysis::leave_out(std::vector<Task>& tasks, CodeComparison code) {
  code_ = std::make_shared<CodeComparison>(std::move(code));
  const bool has_two_commits = code_->footprints()[0] != nullptr && code_->folders()[0] != code_->folders()[1];
  std::erase_if(tasks, [&](const Task& task) {
    one_task_of_.try_emplace(task.head_arm, task);
    const CodeImpact& found = reached_[key_of(task)] = code_->of(task);
    // If a comparison is split into parts, the remaining tasks are divided among them, so the set of remaining tasks
    // mustn't depend on cached trials.
    const bool may_need_trial = has_two_commits && !is_whole_program(task.head_arm->suite.kind);
    const bool is_left_out = found.is_proven_unchanged() && !may_need_trial;
    if (is_left_out) take(task);
    return is_left_out;
  });
  return {};
}

std::vector<double> ImpactAnalysis::suspicions(std::span<const Task> tasks) const {
  std::vector<std::string> names;
  std::set<std::string> changed;
  for (const Task& task : tasks) {
    names.push_back(task.head.name);
    // The nearest functions say the most, and a benchmark may reach thousands.
    const std::vector<std::string>& functions = reached_.at(key_of(task)).changed;
    changed.insert(functions.begin(), functions.begin() + std::min<std::ptrdiff_t>(std::ssize(functions), 3));
  }
  if (const auto [base, head] = code_->footprints(); base != nullptr && head != nullptr) {
    for (const std::string& path : differing_paths(base->manifest(), head->manifest())) {
      const auto entry = head->manifest().find(path);
      if (entry != head->manifest().end() && entry->second.is_tracked && !is_document(path)) changed.insert(path);
    }
  }
  std::vector<double> all = name_likeness(names, {changed.begin(), changed.end()});
  for (std::size_t i = 0; i < tasks.size(); ++i) all[i] += reached_.at(key_of(tasks[i])).is_unchanged ? 0 : 1;
  return all;
}

std::vector<Finding> ImpactAnalysis::leave_out_unentered(std::vector<Task>& tasks, Tools& tools, Random& random,
                                                         double limit_s, std::size_t max_cores,
                                                         const SuspectHandler& measure_suspects) {
  if (!code_) return {};
  std::erase_if(tasks, [&](const Task& task) {
    const bool is_left_out = reached_.at(key_of(task)).is_proven_unchanged();
    if (is_left_out) take(task);
    return is_left_out;
  });
  std::vector<TrialCandidate> candidates, measured;
  std::vector<double> suspicion = suspicions(tasks);
  for (std::size_t i = 0; i < tasks.size(); ++i) {
    CodeImpact& impact = reached_.at(key_of(tasks[i]));
    (may_be_spared(tasks[i], impact) ? candidates : measured).push_back({&tasks[i], &impact, suspicion[i]});
  }
  constexpr const char* no_time = "time ran out before a trial could show it";
  std::map<std::string, std::size_t> counts_by_doubt;
  bool had_time = true;
  if (const auto [base, head] = code_->footprints(); !candidates.empty() && base != nullptr && head != nullptr) {
    had_time = run_full_trials(candidates, measured, *code_, tools, limit_s, max_cores, measure_suspects);
  } else if (!candidates.empty()) {
    if (const std::size_t untried = probe_existing_builds(candidates, tools, random, limit_s, max_cores); untried > 0)
      counts_by_doubt[no_time] = untried;
  }
  candidates.insert(candidates.end(), measured.begin(), measured.end());
  std::ranges::sort(candidates, {}, &TrialCandidate::task);
  suspicion = suspicions(tasks);
  std::vector<std::pair<double, Task>> remaining;
  for (std::size_t i = 0; i < tasks.size(); ++i) {
    CodeImpact& impact = *candidates[i].impact;
    const TrialOutcome outcome = candidates[i].outcome;
    if (outcome == TrialOutcome::spared) {
      take(tasks[i]);
      continue;
    }
    if (impact.is_unchanged || (outcome == TrialOutcome::untried && !had_time && may_be_spared(tasks[i], impact)))
      impact.doubt = had_time ? "more trials weren't worth the wait" : no_time;
    if (!impact.doubt.empty()) ++counts_by_doubt[impact.doubt];
    const bool enters_change =
        outcome == TrialOutcome::hit_trap || (!impact.changed.empty() && !impact.altered && impact.may_read.empty());
    remaining.emplace_back(suspicion[i] + (enters_change ? 1 : 0), tasks[i]);
  }
  std::ranges::stable_sort(remaining, std::greater(), &std::pair<double, Task>::first);
  tasks.clear();
  for (auto& [how_suspect, task] : remaining) tasks.push_back(std::move(task));
  return impact_findings(counts_by_doubt, commented_);
}

std::map<std::string, bool> ImpactAnalysis::changed_script_functions(std::span<const Task> measured) const {
  if (!code_ || code_->footprints()[0] == nullptr || code_->footprints()[1] == nullptr) return {};
  for (const Task& task : measured) {
    const Footprint* const trial = code_->footprints()[1]->known(*task.head_arm, task.head);
    if (trial == nullptr || trial->functions.empty() || !knows_cause(task)) return {};
  }
  std::map<std::string, bool> changed;
  for (const auto& [arm, task] : one_task_of_) {
    for (const auto& [name, has_run] : code_->changed_script_functions(task)) changed[name] = changed[name] || has_run;
  }
  return changed;
}

std::vector<std::string> ImpactAnalysis::reachable_functions() const {
  std::vector<std::string> all;
  for (const auto& [arm, task] : one_task_of_)
    std::ranges::move(code_->reachable_functions(task), std::back_inserter(all));
  return all;
}

std::vector<std::string> ImpactAnalysis::changed_functions() const {
  std::set<std::string> all;
  for (const auto& [task, impact] : reached_) all.insert(impact.changed.begin(), impact.changed.end());
  return {all.begin(), all.end()};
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
