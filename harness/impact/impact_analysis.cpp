#include "harness/impact/impact_analysis.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <deque>
#include <map>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "harness/error.h"
#include "harness/impact/breakpoint_probe.h"
#include "harness/impact/code_comparison.h"
#include "harness/impact/trapped_arm.h"
#include "harness/notices.h"
#include "harness/versions/benchmark_selection.h"
#include "harness/versions/builds/artefacts.h"
#include "harness/versions/file_footprints.h"
#include "harness/versions/measurement_tools.h"

namespace harness {
namespace {

// Before a benchmark is skipped, it runs once for as long as its long pair would, because it may only reach a changed
// file or function late, say when a buffer is full. One version is enough: two runs only diverge at a difference.
struct TrialCandidate {
  const Task* task;
  const CodeImpact* code;  // According to the brief trials, the benchmark is unchanged or can reach changed functions.
};

constexpr std::size_t max_trapped_copies = 8;  // The copies exist at the same time, and may be large.

struct TrialSide {
  Footprints& footprints;
  const Arm& arm;
  const Benchmark& benchmark;
};

// Throws if the full trial read a changed file from the user's checkout, or used another version's build folder. Both
// versions would then read the same file, so a measurement wouldn't show the change.
void check_trial_isolation(const TrialSide& side, const Footprint& brief, const std::set<std::string>& differing) {
  const Footprint& full = side.footprints.of(side.arm, side.benchmark);
  const std::string& checkout = side.footprints.folders().checkout;
  for (const std::string& file : full.outside) {
    if (brief.outside.contains(file) || !lies_in(checkout, file)) continue;
    const std::string relative_path = file.substr(checkout.size() + 1);
    if (!differing.contains(relative_path)) continue;
    throw Error(Exit::usage, fmt::format("suite {}: both versions would read {} from your checkout; open it by a path "
                                         "relative to bench.toml, so that each version reads its own",
                                         side.arm.suite.name, relative_path));
  }
  if (!full.reaches_build_folder) return;
  const char* advice = "remove what your build keeps outside of the checkout, such as a cache with absolute paths";
  if (side.footprints.separate_folders) {
    side.footprints.separate_folders();
    advice = "each version will be built in a folder of its own from now on, so run this command again";
  }
  throw Error(Exit::no_verdict,
              fmt::format("{} uses the build folder of another version; {}", side.benchmark.name, advice));
}

// Adds the trials to the footprints of the two commits. Each changed function contains a trap that ends the process, so
// a benchmark only succeeds if it enters none of them. No run begins after `limit_s`. Throws Error if a benchmark uses
// files outside its own version that the brief trial didn't reveal.
Footprints::TraceResult run_full_trials(std::span<const TrialCandidate> candidates, Footprints& base, Footprints& head,
                                        Tools& tools, double limit_s, std::size_t max_cores) {
  std::map<std::pair<Footprints*, const Arm*>, std::vector<Benchmark>> untrapped;
  std::map<std::pair<const Arm*, std::set<std::string>>, std::vector<Benchmark>> by_traps;
  std::vector<std::pair<TrialSide, const Footprint*>> brief_trials;
  for (const auto& [task, code] : candidates) {
    // Prefer base, because its trials are cached and can be reused for other changes on top of the same base.
    const bool uses_base = code->is_unchanged && code->missing_trial == MissingTrial::of_either_version;
    const TrialSide side =
        uses_base ? TrialSide{base, *task->base_arm, task->base} : TrialSide{head, *task->head_arm, task->head};
    brief_trials.emplace_back(side, &side.footprints.of(side.arm, side.benchmark));
    (code->is_unchanged ? untrapped[{&side.footprints, &side.arm}] : by_traps[{&side.arm, *code->altered}])
        .push_back(side.benchmark);
  }
  tools.listener.say(
      candidates.size() == 1
          ? fmt::format("trial  running {} once, to see whether it uses changed code", candidates[0].task->base.name)
          : fmt::format("trial  running {} benchmarks once, to see which of them use changed code", candidates.size()));
  const Deadline deadline = after(tools.launcher, limit_s);
  Footprints::TraceResult combined;
  std::vector<Footprints::TraceRequest> requests;
  for (const auto& [side, benchmarks] : untrapped) requests.push_back({side.first, side.second, benchmarks});
  for (auto next = by_traps.begin(); !requests.empty() || next != by_traps.end(); requests.clear()) {
    std::deque<TrappedArm> copies;
    for (; next != by_traps.end() && copies.size() < max_trapped_copies; ++next) {
      const auto& [arm, altered] = next->first;
      const Arm* const trapped = copies.emplace_back(*arm, altered, copies.size()).get();
      if (trapped != nullptr) requests.push_back({&head, arm, next->second, trapped});
    }
    Footprints::TraceResult traced = Footprints::trace_all(
        requests, TrialLength::full, std::min(tools.launcher.untimed_places().size(), max_cores), tools.listener,
        [](const std::set<std::string>&) {}, [&] { return seconds_until(tools.launcher, deadline) > 0; });
    combined.succeeded.merge(traced.succeeded);
    combined.untried += traced.untried;
  }
  const std::set<std::string> differing = differing_paths(base.manifest(), head.manifest());
  for (const auto& [side, brief] : brief_trials) check_trial_isolation(side, *brief, differing);
  return combined;
}

std::pair<const Listing*, std::string> key_of(const Task& task) {
  return {&task.head_arm->listing, task.head.suite_name};
}

Finding may_be_unchanged(std::size_t benchmarks, const std::string& why) {
  return (benchmarks == 1 ? notices::one_may_be_unchanged : notices::some_may_be_unchanged)("", benchmarks, why);
}

bool is_proven_unchanged(const CodeImpact& code) {
  return code.is_unchanged && code.missing_trial == MissingTrial::none;
}

// Collects why benchmarks are measured although they may be unchanged, and why others are skipped although files
// changed.
class Reasons {
 public:
  void add(const CodeImpact& impact) {
    if (!impact.doubt.empty()) ++counts_by_reason_[impact.doubt];
    if (is_proven_unchanged(impact)) commented_.insert(impact.commented.begin(), impact.commented.end());
  }

  std::vector<Finding> findings() const {
    std::vector<Finding> findings;
    findings.reserve(counts_by_reason_.size() + 1);
    for (const auto& [why, count] : counts_by_reason_) findings.push_back(may_be_unchanged(count, why));
    if (!commented_.empty()) {
      const std::size_t others = commented_.size() - 1;
      findings.push_back(notices::only_comments_changed(
          "", *commented_.begin() + (others == 0 ? "" : fmt::format(" and {} more", others))));
    }
    return findings;
  }

 private:
  std::map<std::string, std::size_t> counts_by_reason_;
  std::set<std::string> commented_;
};

}  // namespace

void ImpactAnalysis::take(const Task& task) {
  evidence_.push_back({.contrast = {series_of(task.base, task.base_arm->listing.lane), {}, {}},
                       .tolerance = tolerance_,
                       .runs_unchanged_code = true});
  const auto [base, head] = code_->footprints();
  if (base == nullptr || head == nullptr || code_->folders()[0] == code_->folders()[1]) return;
  // Both versions behave alike, so a benchmark that skipped the full trial of one would skip the other's, too.
  for (const auto& [footprint, name] : {std::pair(&base->of(*task.base_arm, task.base), task.base.suite_name),
                                        std::pair(&head->of(*task.head_arm, task.head), task.head.suite_name)}) {
    if (const auto skipped = footprint->skipped.find(name); skipped != footprint->skipped.end())
      evidence_.back() = unmeasured(task, {VerdictKind::skipped, skipped->second});
  }
}

std::vector<Finding> ImpactAnalysis::leave_out(std::vector<Task>& tasks, CodeComparison code) {
  code_ = std::make_shared<CodeComparison>(std::move(code));
  const bool has_two_commits = code_->footprints()[0] != nullptr && code_->folders()[0] != code_->folders()[1];
  Reasons reasons;
  std::erase_if(tasks, [&](const Task& task) {
    one_task_of_.try_emplace(task.head_arm, task);
    const CodeImpact& found = reached_[key_of(task)] = code_->of(task);
    reasons.add(found);
    // If a comparison is split into parts, the remaining tasks are divided among them, so the set of remaining tasks
    // mustn't depend on cached trials.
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
    // A command may start child processes, and might not report that one of them hit a trap.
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
