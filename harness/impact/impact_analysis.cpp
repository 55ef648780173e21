#include "harness/impact/impact_analysis.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <functional>
#include <iterator>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "harness/gate/rule.h"
#include "harness/impact/breakpoint_probe.h"
#include "harness/impact/code_comparison.h"
#include "harness/impact/survey.h"
#include "harness/impact/trapped_arm.h"
#include "harness/impact/trial_plan.h"
#include "harness/model/notices.h"
#include "harness/pairing/benchmark_function.h"
#include "harness/pairing/plain_pair.h"
#include "harness/process/adapter.h"
#include "harness/process/language.h"
#include "harness/text/step_listener.h"
#include "harness/versions/benchmark_selection.h"
#include "harness/versions/file_footprints.h"
#include "harness/versions/measurement_tools.h"

namespace harness {
namespace {

// Before a benchmark of two commits is skipped, it runs once for as long as a plain run would, because it may only
// reach a changed file or function late, say when a buffer is full. One version is enough: two runs only diverge at a
// difference.

// `hit_trap` means that the copy in which changed functions end the process didn't finish.
enum class TrialOutcome { untried, spared, hit_trap, futile };

struct TrialCandidate {
  const Task* task;
  CodeImpact* impact;  // The trials update it.
  TrialOutcome outcome = TrialOutcome::untried;
};

constexpr std::size_t max_trapped_copies = 8;  // The copies may be large.

// A changed fixture may concern only one benchmark, but if a second one meets a change before it begins, all will.
constexpr int signs_of_shared_change = 2;

// Returns the part of the suite whose benchmarks load the same files.
std::pair<const Arm*, std::string> loaded_part_of(const Task& task) {
  const SuiteKind kind = task.head_arm->suite.kind;
  const bool has_parts = kind != SuiteKind::benchmark && adapter_of(kind).part_of;
  return {task.head_arm, has_parts ? adapter_of(kind).part_of(task.head.suite_name) : ""};
}

class FullTrials {
 public:
  FullTrials(std::span<TrialCandidate> candidates, CodeComparison& code, Tools& tools, std::size_t max_cores)
      : candidates_(candidates),
        code_(code),
        base_(*code.footprints()[0]),
        head_(*code.footprints()[1]),
        tools_(tools),
        cores_(std::min(tools.launcher.untimed_places().size(), max_cores)),
        has_only_new_documents_(differ_only_in_documents(base_, head_)),
        plan_(planned(), cores_) {}

  // Uses what a trial has shown about one benchmark that has to be measured. An interpreter loads the same files for
  // all benchmarks of a part, so trials of the others would only show the same.
  void learn_from(const Task& task, const CodeImpact& impact) {
    const SuiteSpec& suite = task.head_arm->suite;
    const bool concerns_files = !impact.doubt.empty() || !impact.may_read.empty();
    if (is_whole_program(suite.kind) || !concerns_files) return;
    if (language_of(suite.kind).is_linked && suite.prepare.empty()) return;
    const auto part = loaded_part_of(task);
    signs_[part] += impact.runs_change_earlier ? 1 : signs_of_shared_change;
    if (signs_[part] < signs_of_shared_change) return;
    for (std::size_t i = 0; i < candidates_.size(); ++i) {
      if (loaded_part_of(*candidates_[i].task) != part || !plan_.drop(i)) continue;
      *candidates_[i].impact = impact;
      candidates_[i].outcome = TrialOutcome::futile;
    }
  }

  // Tries candidates for as long as that pays (trial_plan.h). Returns false if the time ran out before that.
  bool run(double limit_s) {
    const Deadline deadline = after(tools_.launcher, limit_s);
    for (bool is_first = true;; is_first = false) {
      const std::vector<TrialPlan::Batch> round = plan_.next_round();
      if (round.empty()) return true;
      if (seconds_until(tools_.launcher, deadline) <= 0) return false;
      if (is_first) announce();
      const Deadline start = tools_.launcher.now();
      const std::set<std::size_t> spared = judge(round, trace(round));
      plan_.end_round(spared, seconds_since(tools_.launcher, start));
    }
  }

 private:
  // Prefers base, because its trials are cached and can be reused for other changes on top of the same base. But only
  // the new version shows whether a changed function of a script runs.
  bool uses_base(const TrialCandidate& candidate) const {
    return candidate.impact->is_unchanged && candidate.impact->missing_trial == MissingTrial::of_either_version &&
           (has_only_new_documents_ || language_of(candidate.task->head_arm->suite.kind).is_linked);
  }

  std::vector<TrialPlan::Candidate> planned() const {
    std::map<std::tuple<std::pair<const Arm*, std::string>, bool, std::optional<std::set<std::string>>>, std::size_t>
        groups;
    std::vector<TrialPlan::Candidate> all;
    for (const TrialCandidate& candidate : candidates_) {
      const Task& task = *candidate.task;
      const std::string& suite = task.head_arm->suite.name;
      const auto group =
          groups.try_emplace({loaded_part_of(task), uses_base(candidate), candidate.impact->altered}, groups.size());
      all.push_back({.suite = suite,
                     .family = suite + '\n' + benchmark_function(task).second,
                     .group = group.first->second,
                     .reaches_change = !candidate.impact->is_unchanged,
                     .start_cost = task.head_arm->listing.start_s / std::max(usual_plain_run_s(*task.head_arm), 0.1),
                     .is_slow = task.head.about_s > gate::thresholds.short_run_s});
    }
    return all;
  }

  void announce() const {
    std::set<std::string> names;
    for (const TrialCandidate& candidate : candidates_) names.insert(candidate.task->base.name);
    announce_step(
        tools_.listener,
        names.size() == 1
            ? fmt::format("running {} once, to see whether it uses changed code", candidates_[0].task->base.name)
            : fmt::format("running up to {} benchmarks once, to see which of them use changed code", names.size()));
  }

  Footprints::TraceRequest request_for(const TrialPlan::Batch& batch, Side side) const {
    const Task& first = *candidates_[batch[0]].task;
    Footprints::TraceRequest request{
        side == Side::base ? &base_ : &head_, side == Side::base ? first.base_arm : first.head_arm, {}};
    for (const std::size_t i : batch)
      request.benchmarks.push_back(side == Side::base ? candidates_[i].task->base : candidates_[i].task->head);
    return request;
  }

  Footprints::TraceResult trace(const std::vector<TrialPlan::Batch>& round) {
    if (copies_.size() >= max_trapped_copies) copies_.clear();
    std::vector<Footprints::TraceRequest> requests;
    for (const TrialPlan::Batch& batch : round) {
      const TrialCandidate& first = candidates_[batch[0]];
      Footprints::TraceRequest request = request_for(batch, uses_base(first) ? Side::base : Side::head);
      if (const auto& altered = first.impact->altered) {
        const auto copy = copies_.try_emplace({request.arm, *altered}, *request.arm, *altered, copies_.size()).first;
        request.trapped = copy->second.get();
        if (request.trapped == nullptr) continue;
      }
      requests.push_back(std::move(request));
    }
    const auto untried = std::ranges::count(candidates_, TrialOutcome::untried, &TrialCandidate::outcome);
    const auto trace_requests = [&](TrialLength length) {
      return Footprints::trace_all(requests, length, cores_, tools_.listener, [](const auto&) {},
                                   {{candidates_.size() - std::size_t(untried), candidates_.size()}});
    };
    Footprints::TraceResult traced = trace_requests(TrialLength::full);
    // The old text of a function is only known if a trial of the old version has loaded it.
    requests.clear();
    for (const TrialPlan::Batch& batch : round) {
      if (std::ranges::any_of(batch, [&](std::size_t i) { return code_.lacks_old_functions(*candidates_[i].task); }))
        requests.push_back(request_for(batch, Side::base));
    }
    trace_requests(TrialLength::brief);
    return traced;
  }

  std::set<std::size_t> judge(const std::vector<TrialPlan::Batch>& round, const Footprints::TraceResult& traced) {
    std::set<std::size_t> spared;
    for (const TrialPlan::Batch& batch : round) {
      for (const std::size_t i : batch) {
        TrialCandidate& candidate = candidates_[i];
        const Task& task = *candidate.task;
        const bool had_traps = candidate.impact->altered.has_value();
        if (had_traps && !traced.succeeded.contains({task.head_arm, task.head.suite_name})) {
          candidate.outcome = TrialOutcome::hit_trap;
          continue;
        }
        *candidate.impact = code_.of(task);
        const bool is_spared = candidate.impact->is_proven_unchanged() || (had_traps && candidate.impact->altered);
        candidate.outcome = is_spared ? TrialOutcome::spared : TrialOutcome::futile;
        if (is_spared) spared.insert(i);
        // In a batch, one benchmark may have met a change only because another one ran before it.
        if (!is_spared && batch.size() == 1) learn_from(task, *candidate.impact);
      }
    }
    return spared;
  }

  const std::span<TrialCandidate> candidates_;
  CodeComparison& code_;
  Footprints &base_, &head_;
  Tools& tools_;
  const std::size_t cores_;
  const bool has_only_new_documents_;
  TrialPlan plan_;
  std::map<std::pair<const Arm*, std::set<std::string>>, TrappedArm> copies_;
  std::map<std::pair<const Arm*, std::string>, int> signs_;  // by part of a suite
};

std::pair<const Listing*, std::string> key_of(const Task& task) {
  return {&task.head_arm->listing, task.head.suite_name};
}

using Doubt = std::pair<std::string, std::string>;  // the reason, and the file that it's about, if any

Finding may_be_unchanged(std::size_t benchmarks, const Doubt& doubt) {
  const auto& [why, file] = doubt;
  Finding note =
      (benchmarks == 1 ? notices::one_may_be_unchanged : notices::some_may_be_unchanged)("", benchmarks, why);
  if (!file.empty()) note.facts = facts_json({{"benchmarks", std::int64_t(benchmarks)}, {"why", why}, {"file", file}});
  return note;
}

// Says why benchmarks are measured although they may be unchanged, and why others are skipped although files changed.
std::vector<Finding> impact_findings(const std::map<Doubt, std::size_t>& counts_by_doubt,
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
  const CodeImpact& impact = reached_.at(key_of(task));
  skipped_.push_back({task, impact.altered.has_value() || impact.loads_changed_functions});
  evidence_.push_back({.contrast = {series_of(task.base, task.base_arm->listing.lane), {}, {}},
                       .tolerance = tolerance_,
                       .runs_unchanged_code = true});
  commented_.merge(std::set(reached_.at(key_of(task)).commented));
  const auto [base, head] = code_->footprints();
  if (base == nullptr || head == nullptr || code_->folders()[0] == code_->folders()[1]) return;
  const Footprint* const old_trial = base->known(*task.base_arm, task.base);
  if (old_trial != nullptr && reached_.at(key_of(task)).is_proven_unchanged() &&
      has_equal_run_length(task.head_arm->suite, task.base_arm->suite))
    head->inherit(*task.head_arm, task.head, *old_trial);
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

void ImpactAnalysis::survey(std::span<const Task> tasks, Tools& tools, std::size_t max_cores) {
  const auto only_lacks_trial = [&](const Task& task) {
    const CodeImpact& impact = reached_.at(key_of(task));
    return impact.is_unchanged && impact.missing_trial != MissingTrial::none;
  };
  if (!code_ || std::ranges::none_of(tasks, only_lacks_trial)) return;
  Survey survey(*code_->footprints()[0], *code_->footprints()[1], tasks);
  const auto needs_only_survey = [&](const Task& task) {
    if (!only_lacks_trial(task)) return false;
    const bool only_lacks_files = reached_.at(key_of(task)).missing_trial == MissingTrial::of_either_version;
    return survey.runs_equal_scripts(task) || (only_lacks_files && survey.replaces_trial(task));
  };
  std::vector<const Task*> surveyed, unseen;
  for (const Task& task : tasks) {
    if (!needs_only_survey(task)) continue;
    surveyed.push_back(&task);
    if (survey.runs_equal_scripts(task) || !survey.has_seen(task)) unseen.push_back(&task);
  }
  survey.run(unseen, std::min(tools.launcher.untimed_places().size(), max_cores), tools.listener);
  for (const Task* task : unseen) reached_.at(key_of(*task)) = code_->of(*task);
  for (const Task* task : surveyed) {
    if (!needs_only_survey(*task) || !survey.has_seen(*task)) continue;
    CodeImpact& impact = reached_.at(key_of(*task));
    impact.missing_trial = MissingTrial::none;
    if (survey.runs_equal_scripts(*task)) impact.loads_changed_functions = false;
  }
}

std::vector<Finding> ImpactAnalysis::leave_out_unentered(std::vector<Task>& tasks, Tools& tools, Random& random,
                                                         double limit_s, std::size_t max_cores,
                                                         const std::function<bool(std::vector<Task>)>& /*unused*/) {
  if (!code_) return {};
  std::erase_if(tasks, [&](const Task& task) {
    const bool is_left_out = reached_.at(key_of(task)).is_proven_unchanged();
    if (is_left_out) take(task);
    return is_left_out;
  });
  std::vector<TrialCandidate> candidates, measured;
  for (std::size_t i = 0; i < tasks.size(); ++i) {
    CodeImpact& impact = reached_.at(key_of(tasks[i]));
    (may_be_spared(tasks[i], impact) ? candidates : measured).push_back({&tasks[i], &impact});
  }
  constexpr const char* no_time = "time ran out before that could be checked";
  std::map<Doubt, std::size_t> counts_by_doubt;
  bool had_time = true;
  if (const auto [base, head] = code_->footprints(); !candidates.empty() && base != nullptr && head != nullptr) {
    FullTrials trials(candidates, *code_, tools, max_cores);
    for (const TrialCandidate& other : measured) trials.learn_from(*other.task, *other.impact);
    had_time = trials.run(limit_s);
  } else if (!candidates.empty()) {
    if (const std::size_t untried = probe_existing_builds(candidates, tools, random, limit_s, max_cores); untried > 0)
      counts_by_doubt[{no_time, ""}] = untried;
  }
  candidates.insert(candidates.end(), measured.begin(), measured.end());
  std::ranges::sort(candidates, {}, &TrialCandidate::task);
  std::vector<std::pair<double, Task>> remaining;
  for (std::size_t i = 0; i < tasks.size(); ++i) {
    CodeImpact& impact = *candidates[i].impact;
    const TrialOutcome outcome = candidates[i].outcome;
    if (outcome == TrialOutcome::spared) {
      take(tasks[i]);
      continue;
    }
    if (impact.is_unchanged || (outcome == TrialOutcome::untried && !had_time && may_be_spared(tasks[i], impact)))
      impact.doubt = had_time ? "checking it would take longer than measuring" : no_time;
    if (!impact.doubt.empty()) ++counts_by_doubt[{impact.doubt, impact.doubtful_file}];
    const bool enters_change =
        outcome == TrialOutcome::hit_trap || (!impact.changed.empty() && !impact.altered && impact.may_read.empty());
    remaining.emplace_back((impact.is_unchanged ? 0 : 1) + (enters_change ? 1 : 0), tasks[i]);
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

std::vector<std::string> ImpactAnalysis::reachable_functions(bool only_changed) const {
  std::vector<std::string> all;
  for (const auto& [arm, task] : one_task_of_)
    std::ranges::move(code_->reachable_functions(task, only_changed), std::back_inserter(all));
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
