#include "harness/compare/measurement.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <nlohmann/json.hpp>

#include "harness/compare/acceptance_notes.h"
#include "harness/compare/edited_benchmarks.h"
#include "harness/compare/metrics/metric_declarations.h"
#include "harness/compare/module_growth.h"
#include "harness/compare/result_rows.h"
#include "harness/compare/selected_benchmarks.h"
#include "harness/compare/times/plain_pairs.h"
#include "harness/compare/times/requested_precision.h"
#include "harness/compare/times/resume.h"
#include "harness/compare/times/stopping_rule.h"
#include "harness/gate/policy.h"
#include "harness/git/patch_hash.h"
#include "harness/model/notices.h"
#include "harness/pairing/layout_deck.h"
#include "harness/process/starting/interrupt.h"
#include "harness/process/starting/interrupt_scopes.h"
#include "harness/process/starting/started_program.h"
#include "harness/process/starting/step_log.h"
#include "harness/profile/cause_search.h"
#include "harness/profile/crash_site.h"
#include "harness/profile/script_slowdown.h"
#include "harness/runs/session_details.h"
#include "harness/text/step_listener.h"
#include "harness/versions/file_footprints.h"
#include "harness/versions/version_isolation.h"

namespace harness {
namespace {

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
  if (const Build& head = planned.sides.head.build; request.kind == SessionKind::gate && !head.dirty) {
    const Patch patch = patch_between("", planned.sides.base.build.commit, head.commit);
    if (!patch.files.empty()) details["patch"] = json_of(patch);
  }
  if (options.shard.of > 1) details["shard"] = fmt::format("{}/{}", options.shard.number, options.shard.of);
  if (!planned.release.empty()) details["release"] = planned.release;
  if (!earlier.empty() && earlier.back().release == planned.release)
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

// Replaces the advice for undecided benchmarks, because more time wouldn't have helped them.
void mark_as_stopped(std::vector<Verdict>& verdicts, const char* when) {
  for (Verdict& v : verdicts) {
    if (v.verdict != VerdictKind::unsure && (v.verdict != VerdictKind::slower || v.confirmed.value_or(true))) continue;
    v.note = {Reason::stopped,
              fmt::format("not {}: the session stopped {}", v.pairs > 0 ? "confirmed" : "measured", when)};
  }
}

// Multi-core benchmarks are measured alone, and counting needs only one core.
std::unique_ptr<const FileLock> claim_cores_for(const ComparisonInput& input, std::span<const Task> tasks) {
  Tools& tools = input.context.tools;
  StepLog::begin("waiting for cores");
  if (tasks.empty() && !input.judges(Metric::instructions)) return nullptr;
  const auto say = [&](const std::string& line) { tools.listener.say(line); };
  return tools.launcher.claim_cores(std::ranges::any_of(tasks, fits_one_core) ? input.max_cores() : 1, say);
}

// Links the first layouts of the programs that will be measured. If a program's relinked copies behave differently, the
// original build is measured.
std::vector<Finding> link_first_layouts(const ListedVersions& listed, std::span<const Task> tasks) {
  StepLog::begin("layouts");
  std::vector<Finding> findings;
  for (const auto* arms : {&listed.base_arms, &listed.head_arms}) {
    for (const std::unique_ptr<Arm>& arm : *arms) {
      const auto uses_it = [&](const Task& task) { return task.base_arm == arm.get() || task.head_arm == arm.get(); };
      const std::string problem = std::ranges::any_of(tasks, uses_it) ? layouts_problem(*arm) : "";
      if (problem.empty()) continue;
      arm->suite.layouts.clear();
      findings.push_back(notices::unshuffled_because(program_path(arm->suite.command), problem));
    }
  }
  return findings;
}

MeasuredComparison judge_rows(const ComparisonContext& context, const PlannedComparison& planned, ResultRows rows,
                              const MeasuredFigures& figures) {
  const PairedResults& paired = figures.paired;
  ComparisonResult result(context.session.record());
  result.base = context.sides.base.build;
  result.head = context.sides.head.build;
  std::vector<Verdict>& verdicts = result.verdicts = decide_each(rows.evidence, context.policy);
  for (const auto& [series, change] : figures.allocations.changes) set_allocations(verdicts, series, change);
  if (context.request.precision) {
    if (const auto missed = apply_precision(*context.request.precision, rows.evidence, verdicts))
      rows.notes.add(*missed);
  }
  explain_module_growth(verdicts, context.sides);
  if (rows.signal) {
    mark_as_stopped(verdicts, "at a signal");
    for (const Cause& cause : paired.causes) set_cause(verdicts, cause);
  } else if (paired.has_failed_fast) {
    mark_as_stopped(verdicts, "at the first slowdown");
  }
  rows.notes.add(find_unfit_minimums(context.policy, verdicts));
  rows.notes.add(mark_edited(verdicts, planned.edited));
  rows.notes.add(gate::ended_acknowledgements(context.policy, today()));
  result.session.conclusion.self_check = paired.self_check;
  result.findings = std::move(rows.notes.findings);
  if (planned.release.empty())
    note_acceptances(context.policy, verdicts, !context.request.measuring.filter.empty(), result.findings);
  result.doubts = std::move(rows.notes.doubts);
  result.coverage_notes = std::move(rows.coverage_notes);
  result.steps = std::move(rows.steps);
  result.changed_files = std::move(rows.changed_files);
  return {.result = std::move(result),
          .release = planned.release,
          .policy = context.policy,
          .has_failed_fast = paired.has_failed_fast,
          .others_share = paired.others_share,
          .signal = rows.signal,
          .is_unfinished = rows.signal.has_value()};
}

bool has_benchmark_pairs(const TimeState& state) { return !state.measured.pairs.empty(); }

std::vector<Slowdown> slowdowns_among(const ComparisonResult& result, std::span<const TimeState> states) {
  std::vector<Slowdown> slowdowns;
  for (const Verdict& verdict : result.verdicts) {
    if (!needs_cause(verdict)) continue;
    const auto state = std::ranges::find_if(states, [&](const TimeState& s) {
      if (!has_benchmark_pairs(s) || !s.measured.failure.empty()) return false;
      const Series& series = primary_sample(s.measured.pairs.back()[1]).series;
      return series.lane == verdict.series.lane && series.impl == own_impl &&
             (series.benchmark == verdict.series.benchmark || s.name() == verdict.series.benchmark);
    });
    if (state != states.end()) slowdowns.push_back({&verdict, &state->measured});
  }
  return slowdowns;
}

struct CauseSearchTime {
  Deadline allowance_end;
  double measuring_s;           // the time that the figures took
  std::optional<Deadline> end;  // when the user's time limit expires, if one was set
};

// Adds the causes of the worst slowdowns to their rows. It gives up the claim before it looks for their commits.
// Returns the signal that interrupted it.
std::optional<Error> search_causes(const ComparisonInput& input, ComparisonResult& result, const PairedResults& paired,
                                   const CauseSearchTime& time, std::unique_ptr<const FileLock> claim) {
  const ComparisonContext& context = input.context;
  const Launcher& launcher = context.tools.launcher;
  const std::vector<Slowdown> slowdowns = slowdowns_among(result, paired.states);
  if (slowdowns.empty()) return std::nullopt;
  StepLog::begin("causes");
  const Deadline end = time.end.value_or(time.allowance_end);
  const Deadline profiling_end = std::max(time.allowance_end, after(launcher, script_profile_s(slowdowns)));
  const double profiling_s = seconds_until(launcher, std::min(profiling_end, time.end.value_or(profiling_end)));
  try {
    const PatientInterrupts patient;  // Reading debug information can take seconds.
    const LinkTime links = time.end ? LinkTime::within_limit : LinkTime::beyond_limit;
    for (const Cause& cause : find_causes(slowdowns, context.sides, context.tools, profiling_s, paired.causes, links))
      set_cause(result.verdicts, cause);
    claim.reset();
    // If the user set a time limit, the bisection may use all of the remaining time.
    const double benchmark_s = time.measuring_s / double(std::ranges::count_if(paired.states, has_benchmark_pairs));
    if (input.options.find_commits) input.options.find_commits(result, benchmark_s, seconds_until(launcher, end));
    throw_if_interrupted();
  } catch (const Error& error) {
    if (!error.is_interrupt()) throw;
    context.tools.listener.remark("note: the search for the cause was interrupted, but the verdict was already known");
    return error;
  }
  return std::nullopt;
}

// Every benchmark would then fail in both versions, or in the one that came second, and neither is to blame.
void refuse_vanished_versions(const VersionPair& sides) {
  for (const Version* side : {&sides.base, &sides.head}) {
    std::error_code ignored;
    if (!side->footprints || std::filesystem::exists(manifest_file(side->footprints->folders().root), ignored))
      continue;
    throw Error(
        Exit::no_verdict,
        fmt::format("the cache {} was deleted while its builds were measured; run this again, and keep clean-up "
                    "jobs away from it, or move it with SWARMPERF_CACHE",
                    side->footprints->folders().cache));
  }
}

MeasuredComparison run_stages(const ComparisonInput& input, const PlannedComparison& planned, Deadline start) {
  const ComparisonContext& context = input.context;
  const Launcher& launcher = context.tools.launcher;
  MeasuredScope scope = find_scope(input);
  std::vector<Task> launched = scope.tasks;
  for (const SkippedTask& skipped : scope.impact.skipped()) {
    if (input.is_timed() && skipped.can_reach_change && gets_plain_pair(skipped.task)) launched.push_back(skipped.task);
  }
  std::unique_ptr<const FileLock> claim = claim_cores_for(input, launched);
  if (!launched.empty()) announce_step(input.context.tools.listener, "linking other code layouts");
  scope.notes.add(link_first_layouts(input.listed, launched));

  // Like building, waiting and linking don't count against the time limit.
  const TimeLimit limit(scope.budget_s, launcher);
  const Deadline measuring_start = launcher.now();
  const auto end = scope.budget_s ? std::optional(after(launcher, *scope.budget_s)) : std::nullopt;
  const MeasuredFigures figures = measure_figures(input, scope, limit);
  const double measuring_s = seconds_since(launcher, measuring_start);

  MeasuredComparison measured =
      judge_rows(context, planned, collect_rows(input, scope, figures, measuring_s, limit.left_s()), figures);
  const bool wants_causes = context.request.find_causes && context.request.pair.empty() && planned.release.empty();
  if (!wants_causes || measured.signal || figures.paired.self_check == SelfCheck::failed) return measured;
  const double spent_s = input.options.prepared_s + seconds_since(launcher, start);
  const Deadline allowance_end = after(launcher, cause_allowance_s(spent_s));
  unless_interrupted(measured.signal, [&] {
    const PatientInterrupts patient;
    locate_crashes(measured.result.verdicts, input.listed, context.sides, launcher, cause_allowance_s(spent_s) / 2);
  });
  if (measured.signal) return measured;
  measured.signal =
      search_causes(input, measured.result, figures.paired, {allowance_end, measuring_s, end}, std::move(claim));
  return measured;
}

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
    std::erase_if(listed.matched.tasks, [&](const Task& task) {
      return options.skips_benchmark && options.skips_benchmark(task.head.name, task.head_arm->listing.lane);
    });
    wanted.details = details_of(planned, earlier, policy, options, tools.launcher.core());
    session = open_session(wanted, request.resume, earlier, tools.store);
  } catch (const Error& error) {
    refuse_vanished_versions(planned.sides);
    if (earlier.empty()) store_failed_gate(tools.store, wanted, error, policy);
    throw;
  }
  Random random(wanted.seed);
  StoppingRule fixed = rule_of_fixed_pairs(options.fixed_pairs, policy.tolerance);
  fixed.tolerance_if_heavy = [&](const Series& series) { return gate::tolerance_of(policy, series, {}).share; };
  ComparisonOptions with_rule = options;
  if (options.fixed_pairs > 0) with_rule.rule = &fixed;
  const ComparisonContext context{request, planned.sides, policy, tools, random, wanted, *session};
  try {
    MeasuredComparison measured = run_stages({context, with_rule, listed}, planned, start);
    refuse_vanished_versions(planned.sides);
    return measured;
  } catch (const NeedsIsolation&) {
    throw;  // A build that's out of date has been deleted on purpose.
  } catch (const std::exception&) {
    refuse_vanished_versions(planned.sides);
    throw;
  }
}

}  // namespace harness
