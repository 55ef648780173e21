#include "harness/impact/full_trials.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "harness/impact/suspects.h"
#include "harness/impact/trapped_arm.h"
#include "harness/impact/trial_plan.h"
#include "harness/process/adapter.h"
#include "harness/process/language.h"
#include "harness/versions/file_footprints.h"

namespace harness {
namespace {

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
  FullTrials(std::span<TrialCandidate> candidates, CodeComparison& code, Tools& tools, std::size_t max_cores,
             bool has_suspect)
      : candidates_(candidates),
        code_(code),
        base_(*code.footprints()[0]),
        head_(*code.footprints()[1]),
        tools_(tools),
        cores_(std::min(tools.launcher.untimed_places().size(), max_cores)),
        has_only_new_documents_(differ_only_in_documents(base_, head_)),
        plan_(planned(), cores_, has_suspect) {}

  // Uses what a trial has shown about one benchmark that has to be measured. An interpreter loads the same files for
  // all benchmarks of a part, so trials of the others would only show the same.
  void learn_from(const Task& task, const CodeImpact& impact) {
    const SuiteSpec& suite = task.head_arm->suite;
    const bool concerns_files = !impact.doubt.empty() || !impact.may_read.empty();
    if (is_whole_program(suite.kind) || !concerns_files) return;
    if (language_of(suite.kind).is_linked && suite.prepare.empty()) return;
    const auto part = loaded_part_of(task);
    if ((signs_[part] += impact.runs_change_earlier ? 1 : signs_of_shared_change) < signs_of_shared_change) return;
    for (std::size_t i = 0; i < candidates_.size(); ++i) {
      if (loaded_part_of(*candidates_[i].task) != part || !plan_.drop(i)) continue;
      *candidates_[i].impact = impact;
      candidates_[i].outcome = TrialOutcome::futile;
    }
  }

  bool run(double limit_s, std::span<const TrialCandidate> measured, const SuspectHandler& measure_suspects) {
    const Deadline deadline = after(tools_.launcher, limit_s);
    for (bool is_first = true;; is_first = false) {
      const std::vector<TrialPlan::Batch> round = plan_.next_round();
      if (round.empty()) return true;
      if (seconds_until(tools_.launcher, deadline) <= 0) return false;
      if (const std::vector<Task> suspects = waiting_suspects(measured); measure_suspects && !suspects.empty()) {
        if (!measure_suspects(suspects)) return true;
        copies_.clear();  // The handler may have restored the tree that had them.
      }
      if (is_first) announce();
      const Deadline start = tools_.launcher.now();
      const std::set<std::size_t> spared = judge(round, trace(round));
      plan_.end_round(spared, seconds_since(tools_.launcher, start));
    }
  }

 private:
  // Returns the benchmarks that are known to need a measurement, if some are new and the other trials will take a
  // while.
  std::vector<Task> waiting_suspects(std::span<const TrialCandidate> measured) {
    constexpr double max_wait_s = 3;
    std::vector<TrialCandidate> suspects(measured.begin(), measured.end());
    double wait_s = 0;
    for (const TrialCandidate& candidate : candidates_) {
      const Arm& arm = *candidate.task->head_arm;
      if (candidate.outcome == TrialOutcome::untried) {
        wait_s += (arm.suite.long_run_s + arm.listing.start_s) / double(cores_);
      } else if (candidate.outcome != TrialOutcome::spared) {
        suspects.push_back(candidate);
      }
    }
    if (wait_s < max_wait_s || std::exchange(known_suspects_, suspects.size()) == suspects.size()) return {};
    std::ranges::stable_sort(suspects, std::greater(), &TrialCandidate::suspicion);
    std::vector<Task> tasks;
    for (const TrialCandidate& suspect : suspects) tasks.push_back(*suspect.task);
    return tasks;
  }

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
                     .family = suite + '\n' + family_of_benchmark(task.head.suite_name),
                     .group = group.first->second,
                     .suspicion = candidate.suspicion});
    }
    return all;
  }

  void announce() const {
    tools_.listener.say(
        candidates_.size() == 1
            ? fmt::format("trial  running {} once, to see whether it uses changed code", candidates_[0].task->base.name)
            : fmt::format("trial  running up to {} benchmarks once, to see which of them use changed code",
                          candidates_.size()));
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
    Footprints::TraceResult traced = Footprints::trace_all(requests, TrialLength::full, cores_, tools_.listener);
    // The old text of a function is only known if a trial of the old version has loaded it.
    requests.clear();
    for (const TrialPlan::Batch& batch : round) {
      if (std::ranges::any_of(batch, [&](std::size_t i) { return code_.lacks_old_functions(*candidates_[i].task); }))
        requests.push_back(request_for(batch, Side::base));
    }
    Footprints::trace_all(requests, TrialLength::brief, cores_, tools_.listener);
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
  std::size_t known_suspects_ = 0;
  std::map<std::pair<const Arm*, std::set<std::string>>, TrappedArm> copies_;
  std::map<std::pair<const Arm*, std::string>, int> signs_;  // by part of a suite
};

}  // namespace

bool run_full_trials(std::span<TrialCandidate> candidates, std::span<const TrialCandidate> measured,
                     CodeComparison& code, Tools& tools, double limit_s, std::size_t max_cores,
                     const SuspectHandler& measure_suspects) {
  FullTrials trials(candidates, code, tools, max_cores, !measured.empty());
  for (const TrialCandidate& other : measured) trials.learn_from(*other.task, *other.impact);
  return trials.run(limit_s, measured, measure_suspects);
}

}  // namespace harness
