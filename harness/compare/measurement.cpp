#include "harness/compare/measurement.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <iterator>
#include <limits>
#include <nlohmann/json.hpp>

#include "harness/compare/alignment_note.h"
#include "harness/compare/allocation_comparison.h"
#include "harness/compare/core_sharing_notes.h"
#include "harness/compare/counting.h"
#include "harness/compare/late_checks.h"
#include "harness/compare/leak_check.h"
#include "harness/compare/memory_comparison.h"
#include "harness/compare/metric_comparison.h"
#include "harness/compare/requested_precision.h"
#include "harness/compare/resume.h"
#include "harness/compare/selected_benchmarks.h"
#include "harness/compare/server_checks.h"
#include "harness/compare/stopping_rule.h"
#include "harness/compare/suspicious_speedups.h"
#include "harness/compare/ungated_benchmarks.h"
#include "harness/gate/added_noise.h"
#include "harness/gate/policy.h"
#include "harness/impact/changed_files.h"
#include "harness/impact/code_identities.h"
#include "harness/impact/entered_functions.h"
#include "harness/impact/impact_analysis.h"
#include "harness/impact/uncovered_functions.h"
#include "harness/model/notices.h"
#include "harness/pairing/layout_deck.h"
#include "harness/process/interrupt.h"
#include "harness/process/interrupt_scopes.h"
#include "harness/process/started_program.h"
#include "harness/process/step_log.h"
#include "harness/profile/cause_search.h"
#include "harness/runs/session_details.h"
#include "harness/versions/debug_builds.h"
#include "harness/versions/file_footprints.h"
#include "harness/versions/listed_versions.h"
#include "harness/versions/missing_data.h"
#include "harness/versions/stale_builds.h"
#include "harness/versions/version_isolation.h"

namespace harness {
namespace {

constexpr Notice<std::size_t, std::size_t> some_had_no_long_pair{
    "N056", "{} of {} measured results had no long pair, which looks for rare costs", {"results", "measured"}};

// Returns the JSON details that every session of the comparison stores.
std::string details_of(const PlannedComparison& planned, std::span<const MeasuredComparison> earlier,
                       const Policy& policy, const ComparisonOptions& options, int core) {
  const Request& request = planned.request;
  nlohmann::json details = {{"tolerance", policy.tolerance},
                            {"layout", planned.sides.layout},
                            {"budget_s", policy.budget_s.value_or(TimeLimit::default_s)},
                            {"core", core},
                            {"strict", policy.strict},
                            {"precision", request.precision ? fmt::format("{:g}%", 100 * *request.precision) : ""},
                            {"pairing", request.pairing ? text_of(*request.pairing) : "auto"},
                            {"judged", json_of(planned.sides.commits)}};
  // The live view lists the edited functions as possible causes. A long list wouldn't help.
  constexpr std::size_t max_edited_functions = 10;
  if (const auto& edited = planned.sides.edited.names(); !edited.empty() && edited.size() <= max_edited_functions)
    details["edited"] = edited;
  if (options.shard.of > 1) details["shard"] = fmt::format("{}/{}", options.shard.number, options.shard.of);
  if (!planned.release.empty()) details["release"] = planned.release;
  if (options.shard.of > 1 && !earlier.empty() && earlier.back().release == planned.release)
    details["as_committed"] = earlier.back().result.session.uuid;
  if (!options.history_role.empty()) details["history"] = options.history_role;
  if (!options.history_base.empty()) details["against"] = options.history_base;
  return with_blocking_details(details.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace), policy);
}

// A resumed gate continues each comparison that it had begun. Older sessions belong to other attempts.
std::unique_ptr<OpenSession> open_session(const NewSession& wanted, bool resumes,
                                          std::span<const MeasuredComparison> earlier, Store& store) {
  const auto was_begun = [&](const Session& s) {
    return s.id > earlier.back().result.session.id && s.parent == wanted.parent && s.state != SessionState::done &&
           s.base && s.head && s.base->key == wanted.base->key && s.head->key == wanted.head->key;
  };
  if (!resumes || (!earlier.empty() && std::ranges::none_of(store.sessions(), was_begun)))
    return std::make_unique<OpenSession>(store, wanted);
  return std::make_unique<OpenSession>(store, reopen_newest(store, wanted.kind, *wanted.base, *wanted.head));
}

// Go reports a benchmark that never loops, such as one whose list of inputs is empty, as a billion operations that took
// almost no time. Work that is done only once looks alike, so a change that was found is still reported.
void skip_empty_benchmarks(std::vector<gate::Evidence>& all, std::span<const Task> tasks, const Policy& policy) {
  const auto is_empty = [](const Benchmark& benchmark) { return benchmark.about_s > 0 && benchmark.about_s < 1e-12; };
  for (const Task& task : tasks) {
    if (!is_empty(task.base) || !is_empty(task.head)) continue;
    for (gate::Evidence& evidence : all) {
      if (evidence.contrast.series.benchmark != task.base.name || evidence.obstacle) continue;
      if (gate::decide(evidence, policy, today()).verdict != VerdictKind::same) continue;
      evidence = unmeasured(task, {VerdictKind::skipped, "it's empty: its operations take no time in either version"});
    }
  }
}

// Replaces the advice for undecided benchmarks, because more time wouldn't have helped them.
void mark_as_stopped(std::vector<Verdict>& verdicts, const char* when) {
  for (Verdict& v : verdicts) {
    if (v.verdict != VerdictKind::unsure && (v.verdict != VerdictKind::slower || v.confirmed.value_or(true))) continue;
    v.note = fmt::format("not {}: the session stopped {}", v.pairs > 0 ? "confirmed" : "measured", when);
  }
}

// The stages of one comparison. run() has their order.
class Measurement {
 public:
  Measurement(const ComparisonContext& context, const ComparisonOptions& options, ListedVersions listed)
      : context_(context), options_(options), listed_(std::move(listed)) {}

  MeasuredComparison run(const PlannedComparison& planned, Deadline start) {
    StepLog::begin("comparing code");
    skip_unreachable();
    leave_to_other_shards();
    const Deadline trials_start = launcher_.now();
    StepLog::begin("survey");
    impact_.survey(tasks_, tools_, max_cores_);
    StepLog::begin("trials");
    run_trials(trials_start);
    note_uncovered_functions();
    StepLog::begin("survey");
    complete_survey();
    reset_versions();
    prepare_measuring();
    if (counts_) count_instructions();
    timing_start_ = launcher_.now();
    if (options_.rule != nullptr) {
      paired_ = compare_by_rule(tasks_, context_, *options_.rule, *limit_);
    } else if (is_timed_ && !tasks_.empty()) {  // Without tasks, there's no need for a self-check.
      TimeComparison times(context_, *limit_, paired_);
      times.calibrate(tasks_);
      if (const BenchmarkState* slower = times.sweep_until_failure())
        unless_interrupted([&] { times.profile_early(*slower); });
      times.settle_doubts();
      count_allocations();
      times.add_long_pairs(allocations_.growing);  // Short pairs hide much of the cost of garbage.
      times.finish();
    } else {
      if (needs_pairs_) paired_ = measure_without_times(tasks_, context_, *limit_);
      count_allocations();
    }
    if (options_.rule == nullptr) {
      const bool is_history = !options_.history_role.empty();
      if (!is_history || compares_declared_) unless_interrupted([&] { compare_other_metrics(); });
      if (!is_history) unless_interrupted([&] { look_for_leaks(); });
    }
    StepLog::begin("checks");
    collect_evidence();
    unless_interrupted([&] { check_afterwards(); });
    MeasuredComparison measured = judge_benchmarks(planned);
    if (!measured.signal) search_causes(measured, options_.prepared_s + seconds_since(launcher_, start));
    return measured;
  }

 private:
  // Stores the code identities of both builds, and drops the benchmarks that can't reach any change.
  void skip_unreachable() {
    if (!request_.pair.empty()) return;
    const bool is_recorded = options_.has_code_records || request_.base.kind == Source::Kind::ref;
    BuildCode base = is_recorded ? BuildCode(sides_.base) : code_in_place(sides_.base);
    BuildCode head = is_recorded ? BuildCode(sides_.head) : code_in_place(sides_.head);
    if (!is_recorded) {  // Commits need trials for that, so run_late_checks() stores theirs.
      keep_code(tools_.store, sides_.base.build, base, tasks_, Side::base);
      keep_code(tools_.store, sides_.head.build, head, tasks_, Side::head);
    } else if (needs_pairs_ && !request_.all) {
      notes_.add(impact_.leave_out(tasks_, {std::move(base), std::move(head)}));
    }
  }

  // Shards are assigned before anything runs: a benchmark may run different functions on another machine, and all
  // machines have to reach the same assignment.
  void leave_to_other_shards() {
    if (options_.rule == nullptr && !is_timed_)
      std::erase_if(tasks_, [&](const Task& task) {
        return !compares_memory_ && !(compares_declared_ && has_declared_metrics(task));
      });
    if (options_.shard.of == 1) return;
    for (const Task& task : remove_other_shards(tasks_, options_.shard))
      evidence_.push_back(
          unmeasured(task, {VerdictKind::missing, "the part that has it did not report", Unmeasured::no_time}));
  }

  // Drops the benchmarks whose trial runs no changed code.
  void run_trials(Deadline start) {
    notes_.add(impact_.leave_out_unentered(tasks_, tools_, context_.random, TimeLimit::for_impact_trials_s(budget_s_),
                                           max_cores_));
    budget_s_ = TimeLimit::after_entering_s(budget_s_, seconds_since(launcher_, start));
  }

  // Surveys the benchmarks that will be measured, unless their listing has run them. The same runs show that each
  // version keeps to its own files, and calibrate the pairs.
  void complete_survey() {
    if (!sides_.head.footprints || !sides_.head.footprints->origin) return;  // These aren't two different commits.
    const std::size_t cores = std::min(launcher_.untimed_places().size(), max_cores_);
    std::vector<Task> unseen = is_timed_ ? tasks_ : selected_;
    std::erase_if(unseen, [&](const Task& task) {
      return sides_.base.footprints->surveyed(*task.base_arm, task.base) != nullptr &&
             sides_.head.footprints->surveyed(*task.head_arm, task.head) != nullptr;
    });
    trace_briefly(sides_, unseen, cores, tools_.listener);
    check_isolation_again(sides_, selected_, true);
    const auto calibration_of = [](const Version& version, const Arm& arm, const Benchmark& benchmark) {
      const Footprint* const run = version.footprints->known(arm, benchmark);
      const bool has_one = run != nullptr && run->calibrations.contains(benchmark.suite_name);
      return has_one ? &run->calibrations.at(benchmark.suite_name) : nullptr;
    };
    for (Task& task : tasks_)
      task.surveyed = {calibration_of(sides_.base, *task.base_arm, task.base),
                       calibration_of(sides_.head, *task.head_arm, task.head)};
  }

  // A benchmark that is new, or that a filter leaves out, may well run the functions that seem uncovered.
  void note_uncovered_functions() {
    const bool covers_all = is_whole_ && evidence_.empty() && request_.measuring.filter.patterns().empty();
    if (is_timed_ && covers_all && !selected_.empty())
      result_.coverage_notes = find_uncovered_functions(sides_.edited, impact_, tasks_, ungated_.has_value());
    notes_.add(result_.coverage_notes);
  }

  // Like building, waiting and linking don't count against the time limit.
  void prepare_measuring() {
    StepLog::begin("waiting for cores");
    if (counts_ || !tasks_.empty()) claim_ = claim_cores(tasks_);
    StepLog::begin("layouts");
    check_layouts(tasks_);
    limit_.emplace(budget_s_, launcher_);
    measuring_start_ = launcher_.now();
    if (budget_s_) end_ = after(launcher_, *budget_s_);
  }

  void count_instructions() {
    StepLog::begin("instructions");
    const Effort effort;
    const double limit_s = (is_timed_ ? counting_share : 1) * budget_s_.value_or(0);
    counted_ = count_both({tools_, context_.session.id(), effort, context_.random, limit_s, !tasks_.empty()}, policy_,
                          sides_, request_.measuring.lanes, listed_.selection);
  }

  void collect_evidence() {
    notes_.add(paired_.diagnostics);
    notes_.add(counted_.findings);
    const auto add = [&](std::vector<gate::Evidence> more) { std::ranges::move(more, std::back_inserter(evidence_)); };
    add(std::move(paired_.uncalibrated));
    for (const BenchmarkState& state : paired_.states) {
      const PairedTask& measured = state.measured;
      // If only memory is requested, it's judged below, unless the benchmark has no pairs.
      if (state.is_control || (!is_timed_ && measured.failure.empty() && !measured.pairs.empty())) continue;
      gate::Evidence& evidence = evidence_.emplace_back(evidence_of(state));
      evidence.changed_functions = sides_.edited.likeliest_first(impact_.changed_functions(measured.task));
      if (!state.steps.empty())
        result_.steps.push_back(fmt::format("{}: {}", state.name(), fmt::join(state.steps, "; ")));
      notes_.add(check_server(evidence, measured, policy_));
      unless_interrupted([&] {
        notes_.add(check_suspicious_speedup(evidence, measured.task, measured.pairs, sides_, policy_, launcher_));
      });
      if (const auto note = alignment_note(state, evidence.changed_functions)) notes_.add(*note);
    }
    if (compares_memory_) add(judge_memory(paired_.states, policy_));
    for (MetricResults* results : {&metrics_, &leaks_}) {
      add(std::move(results->evidence));
      notes_.add(results->findings);
    }
    add(impact_.evidence());
    add(std::move(counted_.evidence));
    notes_.add(allocations_.findings);
    if (evidence_.empty() && compares_memory_ && !paired_.interruption)
      throw Error(Exit::usage, (leaks_.findings.empty() ? notices::no_program_to_weigh("") : leaks_.findings[0]).text,
                  Setting::metrics);
    if (const auto busy = busy_cores_note(paired_.states, paired_.others_share)) notes_.add(*busy);
  }

  // A check that can fail the gate gets time even after the limit. One that only adds a remark gets a little.
  double allowance_s(bool can_fail) const {
    constexpr double min_remark_s = 5;
    const double share_s = counting_share * seconds_since(launcher_, timing_start_);
    if (paired_.has_failed_fast) return 0;
    return can_fail ? std::max(limit_->left_s(), share_s) : std::min(limit_->left_s(), std::max(min_remark_s, share_s));
  }

  void compare_other_metrics() {
    StepLog::begin("metrics");
    if (is_timed_ && !request_.metric_name.empty()) return;
    metrics_ = compare_metrics(paired_.states, options_.shard.number <= 1 ? selected_ : tasks_, context_,
                               allowance_s(compares_declared_));
  }

  void look_for_leaks() {
    std::vector<Task> tasks = compares_memory_ ? std::vector<Task>() : allocations_.retaining;
    for (const BenchmarkState& state : paired_.states) {
      const Task& task = state.measured.task;
      const bool can_leak = !state.is_control && !is_program(task) && !task.base.is_fresh_process;
      if (compares_memory_ && can_leak && state.measured.failure.empty()) tasks.push_back(task);
    }
    if (tasks.empty() || allowance_s(compares_memory_) <= 0) return;
    StepLog::begin("leaks");
    leaks_ = check_for_leaks(tasks, context_, allowance_s(compares_memory_));
  }

  void count_allocations() {
    if (paired_.has_failed_fast && !has_metric(policy_.metrics, Metric::allocations)) return;
    StepLog::begin("allocations");
    const AllocationInput input{paired_.states, selected_, seconds_since(launcher_, timing_start_), limit_->left_s()};
    unless_interrupted([&] { allocations_ = compare_allocations(input, context_, counted_.evidence); });
  }

  // Checks that the results mean what they seem to, and finds out what they don't cover.
  void check_afterwards() {
    skip_empty_benchmarks(evidence_, selected_, policy_);
    locate(evidence_, listed_.head_arms, sides_.renames);
    measuring_s_ = seconds_since(launcher_, measuring_start_);
    const std::vector<Verdict> verdicts = decide_each();
    const bool is_history = !options_.history_role.empty();
    const auto blocks_if_unsure = [&](const Verdict& v) { return gate::fails_on(policy_, v.series, Shown::unsure); };
    StepLog::begin("builds");
    if (request_.kind == SessionKind::gate || is_history)
      rule_out_stale_builds(sides_, verdicts, tools_.listener,
                            is_history || std::ranges::any_of(verdicts, blocks_if_unsure));
    StepLog::begin("checks");
    notes_.add(run_late_checks(
        {sides_, listed_.base_arms, listed_.head_arms, selected_, is_timed_ ? tasks_ : selected_, evidence_, policy_},
        tools_));
    check_repairs(evidence_, selected_, sides_);
    note_debug_builds();
    const bool has_slowdown = std::ranges::any_of(verdicts, [](auto& v) { return v.verdict == VerdictKind::slower; });
    if (ungated_ && !has_slowdown) notes_.add(result_.coverage_notes.emplace_back(*ungated_));
    if (const auto skipped = std::size_t(std::ranges::count_if(paired_.states, &BenchmarkState::skips_long_run));
        skipped > 0) {
      const Finding note = some_had_no_long_pair("", skipped, tasks_.size());
      notes_.add(note);
      if (std::ranges::none_of(verdicts, [](auto& v) { return shown_as(v) == Shown::slower; }))
        result_.coverage_notes.push_back(note);
    }
    if (!is_whole_) return;
    if (is_timed_ && options_.rule == nullptr && !has_slowdown) {
      StepLog::begin("untimed functions");
      constexpr double min_search_s = 10, max_search_s = 40;  // The search can only add a note.
      const double limit_s = std::clamp(std::min(measuring_s_, limit_->left_s()), min_search_s, max_search_s);
      for (const Finding& note : find_untimed_functions(sides_, impact_, tasks_, launcher_, limit_s))
        notes_.add(result_.coverage_notes.emplace_back(note));
    }
    result_.changed_files = account_for_changes(sides_.base, sides_.head, selected_, tasks_);
  }

  // An old version that's built for debugging would hide any slowdown, so it's checked, too.
  void note_debug_builds() {
    std::set<std::string> suites;
    for (const Task& task : selected_) {
      if (!suites.insert(task.head_arm->suite.name).second) continue;
      std::optional<Finding> finding = find_debug_build(sides_.head, *task.head_arm);
      if (!finding) finding = find_debug_build(sides_.base, *task.base_arm, "in the old version, ");
      if (finding) notes_.add(*finding);
    }
  }

  std::vector<Verdict> decide_each() const {
    std::vector<Verdict> verdicts;
    for (const gate::Evidence& evidence : evidence_) verdicts.push_back(gate::decide(evidence, policy_, today()));
    return verdicts;
  }

  MeasuredComparison judge_benchmarks(const PlannedComparison& planned) {
    std::vector<Verdict>& verdicts = result_.verdicts = decide_each();
    if (request_.precision) {
      if (const auto missed = apply_precision(*request_.precision, evidence_, verdicts)) notes_.add(*missed);
    }
    if (paired_.interruption) {
      mark_as_stopped(verdicts, "at a signal");
      for (const Cause& cause : paired_.causes) notes_.add(finding_of(cause));
    } else if (paired_.has_failed_fast) {
      mark_as_stopped(verdicts, "at the first slowdown");
    }
    for (std::size_t i = 0; i < verdicts.size(); ++i) notes_.add(gate::added_noise(evidence_[i].contrast, verdicts[i]));
    notes_.add(mark_edited(verdicts, planned.edited));
    notes_.add(gate::ended_acknowledgements(policy_, today()));
    result_.session.conclusion.self_check = paired_.self_check;
    result_.findings = notes_.findings;
    result_.doubts = notes_.doubts;
    return {.result = result_,
            .release = planned.release,
            .policy = policy_,
            .has_failed_fast = paired_.has_failed_fast,
            .others_share = paired_.others_share,
            .signal = paired_.interruption,
            .is_unfinished = paired_.interruption.has_value()};
  }

  // Finds the causes of the worst slowdowns. The comparison has taken `spent_s` so far.
  void search_causes(MeasuredComparison& measured, double spent_s) {
    const bool is_wanted = request_.find_causes && request_.pair.empty() && measured.release.empty();
    if (!is_wanted || paired_.self_check == SelfCheck::failed) return;
    std::erase_if(paired_.states, [](const BenchmarkState& s) { return s.is_control || s.measured.pairs.empty(); });
    result_.findings.clear();
    std::vector<Slowdown> slowdowns;
    for (const Verdict& verdict : result_.verdicts) {
      if (!needs_cause(verdict)) continue;
      const auto state = std::ranges::find_if(paired_.states, [&](const BenchmarkState& s) {
        const Series& series = primary_sample(s.measured.pairs.back()[1]).series;
        return s.measured.failure.empty() && series.lane == verdict.series.lane && series.impl == own_impl &&
               (series.benchmark == verdict.series.benchmark || s.name() == verdict.series.benchmark);
      });
      if (state != paired_.states.end()) slowdowns.push_back({&verdict, &state->measured});
    }
    if (slowdowns.empty()) return;
    StepLog::begin("causes");
    const Deadline allowance_end = after(launcher_, cause_allowance_s(spent_s)), end = end_.value_or(allowance_end);
    const double profiling_s = seconds_until(launcher_, std::min(allowance_end, end));
    try {
      const PatientInterrupts patient;  // Reading debug information can take seconds.
      for (const Cause& cause : find_causes(slowdowns, sides_, tools_, profiling_s, paired_.causes))
        result_.findings.push_back(finding_of(cause));
      claim_.reset();
      // If the user set a time limit, the bisection may use all of the remaining time.
      if (options_.find_commits)
        options_.find_commits(result_, measuring_s_ / double(paired_.states.size()), seconds_until(launcher_, end));
      throw_if_interrupted();
    } catch (const Error& error) {
      if (!error.is_interrupt()) throw;
      tools_.listener.remark("note: the search for the cause was interrupted, but the verdict was already known");
      measured.signal = error;
    }
    measured.causes = std::move(result_.findings);
  }

  // Runs a stage that starts processes. A signal ends it, and skips later stages, but keeps the evidence so far.
  void unless_interrupted(const std::function<void()>& stage) {
    try {
      if (!paired_.interruption) stage();
    } catch (const Error& error) {
      if (!error.is_interrupt()) throw;
      paired_.interruption = error;
    }
  }

  // Multi-core benchmarks are measured alone, and counting needs only one core.
  std::unique_ptr<const FileLock> claim_cores(std::span<const Task> tasks) {
    const auto say = [&](const std::string& line) { tools_.listener.say(line); };
    return launcher_.claim_cores(std::ranges::any_of(tasks, fits_one_core) ? max_cores_ : 1, say);
  }

  // Neither a trial nor a measurement may find what the other has left in a tree.
  void reset_versions() {
    refuse_missing_data(sides_, listed_.base_arms, listed_.head_arms);
    for (const Version* side : {&sides_.base, &sides_.head}) {
      if (side->footprints) side->footprints->restore();
    }
  }

  // Links the first layouts of the programs that will be measured. If a program's relinked copies behave differently,
  // the original build is measured.
  void check_layouts(std::span<const Task> tasks) {
    for (const auto* arms : {&listed_.base_arms, &listed_.head_arms}) {
      for (const std::unique_ptr<Arm>& arm : *arms) {
        const auto uses_it = [&](const Task& task) { return task.base_arm == arm.get() || task.head_arm == arm.get(); };
        const std::string problem = std::ranges::any_of(tasks, uses_it) ? layouts_problem(*arm) : "";
        if (problem.empty()) continue;
        arm->suite.layouts.clear();
        notes_.add(notices::unshuffled_because(program_path(arm->suite.command), problem));
      }
    }
  }

  const ComparisonContext& context_;
  const ComparisonOptions& options_;
  const ListedVersions listed_;
  const Request& request_ = context_.request;
  const VersionPair& sides_ = context_.sides;
  const Policy& policy_ = context_.policy;
  Tools& tools_ = context_.tools;
  Launcher& launcher_ = tools_.launcher;
  const bool is_timed_ = measures_time(policy_.metrics), compares_memory_ = measures_memory(policy_.metrics),
             needs_pairs_ = needs_launches(policy_.metrics),
             compares_declared_ = has_metric(policy_.metrics, Metric::declared),
             counts_ = has_metric(policy_.metrics, Metric::instructions);
  const bool is_whole_ = request_.pair.empty() && options_.shard.of == 1;  // two versions, and all their benchmarks
  const std::size_t max_cores_ = request_.measuring.cores.value_or(std::numeric_limits<std::size_t>::max());
  const std::vector<Task>& selected_ = listed_.matched.tasks;
  const std::optional<Finding> ungated_ = find_ungated_benchmarks(listed_, request_);
  std::vector<Task> tasks_ = selected_;  // those that still need pairs
  ImpactAnalysis impact_{policy_.tolerance};
  std::unique_ptr<const FileLock> claim_;
  std::optional<double> budget_s_ = policy_.budget_s;
  std::optional<TimeLimit> limit_;
  std::optional<Deadline> end_;  // when the user's time limit expires, if one was set
  Deadline measuring_start_, timing_start_;
  double measuring_s_ = 0;
  CountResults counted_;
  AllocationResults allocations_;
  MetricResults metrics_, leaks_;
  PairedResults paired_;
  std::vector<gate::Evidence> evidence_ = listed_.matched.unmatched;
  Diagnostics notes_{listed_.matched.findings};
  ComparisonResult result_{context_.session.record(), sides_.base.build, sides_.head.build, {}, {}, {}, {}};
};

}  // namespace

MeasuredComparison measure_comparison(const PlannedComparison& planned, std::span<const MeasuredComparison> earlier,
                                      const ComparisonOptions& options, Tools& tools,
                                      std::unique_ptr<OpenSession>& session) {
  StepLog::begin("survey");
  Request request = planned.request;
  request.is_thorough |= !options.history_role.empty();
  const Policy policy = in_force(planned.sides.policy, request);
  NewSession wanted{request.kind, options.parent, planned.sides.base.build, planned.sides.head.build,
                    request.measuring.seed.value_or(drawn_seed())};
  for (const MeasuredComparison& gate : earlier) {
    if (gate.release.empty() && !gate.problem && !planned.release.empty()) wanted.parent = gate.result.session.id;
  }
  const Deadline start = tools.launcher.now();
  ListedVersions listed;
  try {
    counts_instructions(tools.launcher, policy.metrics);  // It throws if this machine can't count them.
    listed = select_benchmarks(planned, policy, tools.launcher);
    wanted.details = details_of(planned, earlier, policy, options, tools.launcher.core());
    session = open_session(wanted, request.resume, earlier, tools.store);
  } catch (const Error& error) {
    if (earlier.empty()) store_failed_gate(tools.store, wanted, error, policy);
    throw;
  }
  Random random(wanted.seed);
  StoppingRule fixed = rule_of_fixed_pairs(options.fixed_pairs, policy.tolerance);
  fixed.tolerance_if_heavy = [&](const Series& series) { return gate::tolerance_of(policy, series, {}).share; };
  ComparisonOptions with_rule = options;
  if (options.fixed_pairs > 0) with_rule.rule = &fixed;
  const ComparisonContext context{request, planned.sides, policy, tools, random, wanted, *session};
  return Measurement(context, with_rule, std::move(listed)).run(planned, start);
}

}  // namespace harness
