#include "harness/compare/comparison.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <functional>
#include <iterator>
#include <limits>
#include <memory>
#include <nlohmann/json.hpp>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "harness/compare/alignment_note.h"
#include "harness/compare/allocation_comparison.h"
#include "harness/compare/conclusion.h"
#include "harness/compare/counting.h"
#include "harness/compare/edited_benchmarks.h"
#include "harness/compare/late_checks.h"
#include "harness/compare/memory_comparison.h"
#include "harness/compare/paired_measurement.h"
#include "harness/compare/regression_tracker.h"
#include "harness/compare/resume.h"
#include "harness/compare/server_checks.h"
#include "harness/compare/stopped_comparison.h"
#include "harness/compare/stopping_rule.h"
#include "harness/compare/suspicious_speedups.h"
#include "harness/config/policy.h"
#include "harness/gate/decide.h"
#include "harness/gate/policy.h"
#include "harness/gate/unsure.h"
#include "harness/gate/verdict.h"
#include "harness/git/benchmark_declaration.h"
#include "harness/impact/changed_files.h"
#include "harness/impact/code_identities.h"
#include "harness/impact/entered_functions.h"
#include "harness/impact/impact_analysis.h"
#include "harness/impact/uncovered_functions.h"
#include "harness/model/notice.h"
#include "harness/model/notices.h"
#include "harness/pairing/launcher.h"
#include "harness/pairing/layout_deck.h"
#include "harness/process/interrupt.h"
#include "harness/process/interrupt_scopes.h"
#include "harness/process/started_program.h"
#include "harness/profile/cause_search.h"
#include "harness/versions/benchmark_selection.h"
#include "harness/versions/file_footprints.h"
#include "harness/versions/likely_renames.h"
#include "harness/versions/missing_data.h"
#include "harness/versions/unlisted_suites.h"
#include "harness/versions/unregistered_benchmarks.h"
#include "harness/versions/version_pair.h"

namespace harness {
namespace {

struct SelectedBenchmarks {
  Selection selection;
  std::vector<std::unique_ptr<Arm>> base_arms = {}, head_arms = {};
  MatchedBenchmarks matched = {};      // points into these arms
  std::vector<Finding> findings = {};  // about both sides, and about the matching
};

// Applies the pairing that the user requested. Throws if any benchmark doesn't support it.
void override_pairing(std::vector<Task>& tasks, Pairing pairing) {
  for (Task& task : tasks) {
    if (!can_pair(task, pairing)) {
      throw Error(Exit::usage,
                  fmt::format("{}: {} does not support this pairing; choose another, or leave the benchmark out; "
                              "swarmperf list shows the pairings",
                              text_of(pairing), task.base.name),
                  Setting::pairing);
    }
    task.pairing = pairing;
  }
}

constexpr Notice<std::size_t, std::string> several_may_be_renamed{
    "P409",
    "{} benchmarks may have new names: {}; if they're the same ones, add this to bench.toml, so that they're compared: "
    "a [[rename]] with from and to for each",
    {"benchmarks", "renames"}};

// Returns one finding for each likely rename, or a single one if there are many.
std::vector<Finding> rename_findings(const std::vector<gate::Evidence>& unmatched) {
  constexpr std::size_t max_separate_findings = 2, max_listed = 10;
  std::vector<std::string> removed, added;
  for (const gate::Evidence& e : unmatched) {
    const VerdictKind kind = e.obstacle ? e.obstacle->kind : VerdictKind::same;
    if (kind == VerdictKind::missing) removed.push_back(e.contrast.series.benchmark);
    if (kind == VerdictKind::added) added.push_back(e.contrast.series.benchmark);
  }
  const std::vector<Rename> renames = likely_renames(removed, added);
  std::vector<Finding> findings;
  std::string rename_list;
  for (std::size_t i = 0; i < renames.size(); ++i) {
    if (renames.size() <= max_separate_findings)
      findings.push_back(notices::may_be_renamed("", renames[i].from, renames[i].to));
    if (i < max_listed)
      rename_list += fmt::format("{}{} is now {}", i == 0 ? "" : ", ", renames[i].from, renames[i].to);
  }
  if (renames.size() <= max_separate_findings) return findings;
  if (renames.size() > max_listed) rename_list += fmt::format(" and {} more", renames.size() - max_listed);
  return {several_may_be_renamed("", renames.size(), rename_list)};
}

// Lists the benchmarks of both sides, and selects those that the request asks for. `policy` is the effective policy.
// Throws Error(usage) if no benchmark matches, if a benchmark doesn't support the requested pairing, or if there is
// nothing to measure.
SelectedBenchmarks select_benchmarks(const Request& request, const VersionPair& sides, const Policy& policy,
                                     Launcher& launcher) {
  std::vector<UnlistedSuite> unlisted_in_base, unlisted_in_head;
  SelectedBenchmarks benchmarks{selection_of(request, sides)};
  benchmarks.base_arms = arms_of(launcher, sides.base.suites, request.measuring.lanes, &unlisted_in_base);
  benchmarks.head_arms = arms_of(launcher, sides.head.suites, request.measuring.lanes, &unlisted_in_head);
  benchmarks.matched = match_listed(benchmarks.base_arms, unlisted_in_base, benchmarks.head_arms, unlisted_in_head,
                                    benchmarks.selection);
  const std::vector<Task>& tasks = benchmarks.matched.tasks;
  if (request.pairing) override_pairing(benchmarks.matched.tasks, *request.pairing);

  const auto add = [&](const std::vector<Finding>& more) {
    std::ranges::copy(more, std::back_inserter(benchmarks.findings));
  };
  if (measures_time(policy.metrics) && !sides.unlike_layouts.empty())  // counts don't depend on layout
    add({notices::layouts_differ("", sides.unlike_layouts)});
  add(sides.findings);
  add(benchmarks.matched.findings);
  if (unlisted_in_head.empty()) add(find_unregistered_benchmarks(sides.added_benchmarks, benchmarks.head_arms));
  add(competitor_findings(benchmarks.base_arms));
  add(competitor_findings(benchmarks.head_arms));
  add(duplicate_name_findings(tasks));
  if (measures_memory(policy.metrics) && std::ranges::none_of(tasks, is_program)) {
    const Finding finding = notices::no_program_to_weigh("");
    const bool is_only_metric =
        std::ranges::all_of(policy.metrics, [](Metric metric) { return metric == Metric::memory; });
    if (is_only_metric) throw Error(Exit::usage, finding.text, Setting::metrics);
    add({finding});
  }
  add(rename_findings(benchmarks.matched.unmatched));
  return benchmarks;
}

// If other programs use more than this fraction of the CPU time, a gate without a verdict mentions the load.
constexpr double busy_machine_cpu_fraction = 0.25;

// Returns the JSON details that every session of the comparison stores.
std::string details_of(const Request& request, const VersionPair& sides, const Policy& policy,
                       const ComparisonOptions& options, int core) {
  nlohmann::json details = {{"tolerance", policy.tolerance},
                            {"layout", sides.layout},
                            {"budget_s", policy.budget_s.value_or(TimeLimit::default_s)},
                            {"core", core},
                            {"strict", policy.strict},
                            {"precision", request.precision ? fmt::format("{:g}%", 100 * *request.precision) : ""},
                            {"pairing", request.pairing ? text_of(*request.pairing) : "auto"},
                            {"judged", json_of(sides.commits)}};
  // The live view lists the edited functions as possible causes. A long list wouldn't help.
  constexpr std::size_t max_edited_functions = 10;
  if (const auto& edited = sides.edited.names(); !edited.empty() && edited.size() <= max_edited_functions)
    details["edited"] = edited;
  if (options.shard.of > 1) details["shard"] = fmt::format("{}/{}", options.shard.number, options.shard.of);
  if (!options.release.empty()) details["release"] = options.release;
  if (!options.history_role.empty()) details["history"] = options.history_role;
  if (!options.history_base.empty()) details["against"] = options.history_base;
  return details.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

// Records in the store why the comparison failed.
void record_comparison_error(const Error& error, const NewSession& new_session, std::unique_ptr<OpenSession> session,
                             Store& store) {
  if (!session) return store_failed_gate(store, new_session, error);
  const std::int64_t id = session->id();
  session.reset();
  try {
    store.conclude(id, conclusion_of(error));
  } catch (const Error&) {
    // The original error is more useful than one from the store.
  }
}

// Stores the code identities of both builds, and drops the benchmarks that can't reach any change.
std::vector<Finding> skip_unaffected_benchmarks(const ComparisonContext& context, bool has_code_records,
                                                std::vector<Task>& tasks, ImpactAnalysis& impact) {
  const Version &base_side = context.sides.base, &head_side = context.sides.head;
  const bool is_recorded = has_code_records || context.request.base.kind == Source::Kind::ref;
  BuildCode base = is_recorded ? BuildCode(base_side) : code_in_place(base_side);
  BuildCode head = is_recorded ? BuildCode(head_side) : code_in_place(head_side);
  if (!is_recorded) {  // Commits need trials for that, so run_late_checks() stores theirs.
    keep_code(context.tools.store, base_side.build, base, tasks, Side::base);
    keep_code(context.tools.store, head_side.build, head, tasks, Side::head);
  }
  const bool is_launched = measures_time(context.policy.metrics) || measures_memory(context.policy.metrics);
  if (!is_launched || !is_recorded || context.request.all) return {};
  return impact.leave_out(tasks, {std::move(base), std::move(head)});
}

// Returns how many cores to claim. Multi-core benchmarks are measured alone, and counting needs only one core.
std::size_t cores_to_claim(std::span<const Task> tasks) {
  const bool fits = std::ranges::any_of(tasks, fits_one_core);
  return fits ? std::numeric_limits<std::size_t>::max() : 1;
}

// Links the first layouts of the programs that will be measured. If a program's relinked copies behave differently, the
// original build is measured.
std::vector<Finding> check_layouts(std::span<const Task> tasks, SelectedBenchmarks& benchmarks) {
  std::vector<Finding> findings;
  for (const auto* arms : {&benchmarks.base_arms, &benchmarks.head_arms}) {
    for (const std::unique_ptr<Arm>& arm : *arms) {
      const auto uses_it = [&](const Task& task) { return task.base_arm == arm.get() || task.head_arm == arm.get(); };
      const std::string problem = std::ranges::any_of(tasks, uses_it) ? layouts_problem(*arm) : "";
      if (problem.empty()) continue;
      arm->suite.layouts.clear();
      const Finding finding = notices::unshuffled_because(program_path(arm->suite.command), problem);
      if (std::ranges::find(findings, finding) == findings.end()) findings.push_back(finding);
    }
  }
  return findings;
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

// Everything that the verdicts of a comparison are based on.
struct ComparisonEvidence {
  std::vector<gate::Evidence> evidence = {};
  Diagnostics diagnostics = {};
  SelfCheck self_check = SelfCheck::none;
  double others_share = 0;
  std::vector<ChangedFile> changed_files = {};
  std::vector<Finding> coverage_notes = {};
  std::vector<std::string> steps = {};
  std::optional<Error> interruption = {};
  bool has_failed_fast = false;

  // Runs a step that starts processes. A signal ends it, and skips later steps, but keeps the evidence so far.
  void unless_interrupted(const std::function<void()>& step) {
    try {
      if (!interruption) step();
    } catch (const Error& error) {
      if (!error.is_interrupt()) throw;
      interruption = error;
    }
  }
};

// The parts of the measurement that add_causes() needs.
struct MeasuredBenchmarks {
  std::vector<PairedTask> tasks = {};
  std::unique_ptr<const FileLock> claim = {};
  double measuring_s = 0;
  std::optional<Deadline> end = {};  // when the user's time limit expires, if one was set
  std::vector<Cause> causes = {};
};

ComparisonEvidence measure(const ComparisonContext& context, const ComparisonOptions& options, bool should_count,
                           SelectedBenchmarks& benchmarks, const StoppingRule* rule, MeasuredBenchmarks& measured) {
  const Request& request = context.request;
  const VersionPair& sides = context.sides;
  const Policy& policy = context.policy;
  Tools& tools = context.tools;
  const Shard& shard = options.shard;
  const bool timed = measures_time(policy.metrics), compares_memory = measures_memory(policy.metrics);
  std::vector<Task> tasks = std::move(benchmarks.matched.tasks);
  ComparisonEvidence collected{.evidence = std::move(benchmarks.matched.unmatched)};
  const auto add = [&](std::vector<gate::Evidence> more) {
    std::ranges::move(more, std::back_inserter(collected.evidence));
  };
  collected.diagnostics.add(benchmarks.findings);
  ImpactAnalysis impact(policy.tolerance);
  const std::vector<Task> selected = tasks;
  if (request.pair.empty())
    collected.diagnostics.add(skip_unaffected_benchmarks(context, options.has_code_records, tasks, impact));
  // If time isn't a metric, only whole programs need pairs, for their peak memory.
  if (rule == nullptr && !timed)
    std::erase_if(tasks, [&](const Task& task) { return !compares_memory || !is_program(task); });
  // Shards are assigned before anything runs: a benchmark may run different functions on another machine, and all
  // machines have to reach the same assignment.
  if (shard.of > 1) {
    for (const Task& task : remove_other_shards(tasks, shard, tools.store, sides.head.build))
      collected.evidence.push_back(unmeasured(task, {VerdictKind::missing, "the part that has it did not report"}));
  }
  const std::size_t max_cores = request.measuring.cores.value_or(std::numeric_limits<std::size_t>::max());
  const Deadline probes_start = tools.launcher.now();
  const auto claim_cores = [&](std::span<const Task> some) {
    const auto say = [&listener = context.tools.listener](const std::string& line) { listener.say(line); };
    return context.tools.launcher.claim_cores(std::min(max_cores, cores_to_claim(some)), say);
  };
  // Neither a trial nor a measurement may find what the other has left in a tree.
  const auto reset_versions = [&] {
    refuse_missing_data(context.sides, benchmarks.base_arms, benchmarks.head_arms);
    for (const Version* side : {&context.sides.base, &context.sides.head}) {
      if (side->footprints) side->footprints->restore();
    }
  };
  TimeComparison times(context, tasks.size());
  const auto measure_suspects = [&](std::vector<Task> suspects) {
    if (rule != nullptr || !timed || should_count || !times.wants_suspects()) return true;
    reset_versions();
    const auto claim = claim_cores(suspects);
    collected.diagnostics.add(check_layouts(suspects, benchmarks));
    if (!times.measure_suspects(std::move(suspects))) return false;
    reset_versions();
    return true;
  };
  std::optional<double> budget_s = policy.budget_s;
  times.keep_results_at_signal([&] {
    const std::vector<Finding> reasons = impact.leave_out_unentered(
        tasks, context.tools, context.random, TimeLimit::for_impact_trials_s(budget_s), max_cores, measure_suspects);
    if (times.has_stopped()) return;
    collected.diagnostics.add(reasons);
    budget_s = TimeLimit::after_entering_s(budget_s, seconds_since(context.tools.launcher, probes_start));
    reset_versions();
    // If no benchmark runs changed code, there's no need to wait for other measurements.
    if (should_count || !tasks.empty()) measured.claim = claim_cores(tasks);
    collected.diagnostics.add(check_layouts(tasks, benchmarks));  // like building, not counted against the limit
  });
  if (request.pair.empty() && shard.of == 1) {
    // A benchmark that is new, or that a filter leaves out, may well run the functions that seem uncovered.
    const bool covers_all_benchmarks = collected.evidence.empty() && request.measuring.filter.patterns().empty();
    if (timed && covers_all_benchmarks && !selected.empty() && !times.has_stopped())
      collected.coverage_notes = find_uncovered_functions(sides.edited, impact, tasks);
    collected.diagnostics.add(collected.coverage_notes);
  }
  const std::vector<Task> not_skipped = tasks;
  const TimeLimit limit(budget_s, tools.launcher);
  const Deadline measuring_start = tools.launcher.now();
  if (budget_s) measured.end = after(tools.launcher, *budget_s);
  CountResults counted;
  if (should_count) {
    const Effort effort;
    const double limit_s = (timed ? counting_share : 1) * budget_s.value_or(0);
    counted = count_both({tools, context.session.id(), effort, context.random, limit_s, !tasks.empty()}, policy, sides,
                         request.measuring.lanes, benchmarks.selection);
  }
  const Deadline timing_start = tools.launcher.now();
  PairedResults paired;
  if (rule != nullptr) {
    paired = compare_by_rule(std::move(tasks), context, *rule, limit);
  } else if (timed && !tasks.empty()) {  // without tasks, there's no need for a self-check
    paired = times.finish(std::move(tasks), limit);
  } else if (compares_memory) {
    paired = measure_peak_memory(std::move(tasks), context, limit);
  }
  collected.self_check = paired.self_check;
  collected.others_share = paired.others_share;
  collected.interruption = paired.interruption;
  collected.has_failed_fast = paired.has_failed_fast;
  collected.diagnostics.add(paired.diagnostics);
  collected.diagnostics.add(counted.findings);

  add(std::move(paired.uncalibrated));
  for (const BenchmarkState& state : paired.states) {
    // If only memory is requested, it's judged below, unless the benchmark has no pairs.
    const bool has_pairs = state.measured.failure.empty() && !state.measured.pairs.empty();
    if (state.is_control || (!timed && has_pairs)) continue;
    collected.evidence.push_back(evidence_of(state));
    collected.evidence.back().changed_functions =
        sides.edited.likeliest_first(impact.changed_functions(state.measured.task));
    if (!state.steps.empty())
      collected.steps.push_back(fmt::format("{}: {}", state.name(), fmt::join(state.steps, "; ")));
    collected.diagnostics.add(check_server(collected.evidence.back(), state.measured, policy));
    collected.unless_interrupted([&] {
      collected.diagnostics.add(check_suspicious_speedup(collected.evidence.back(), state.measured.task,
                                                         state.measured.pairs, sides, policy, tools.launcher));
    });
    if (const auto note = alignment_note(state, collected.evidence.back().changed_functions))
      collected.diagnostics.add(*note);
  }
  if (compares_memory) add(judge_memory(paired.states, policy));
  add(impact.evidence());
  add(std::move(counted.evidence));
  collected.unless_interrupted([&] {
    if (rule == nullptr && (has_metric(policy.metrics, Metric::allocations) || !paired.has_failed_fast)) {
      const AllocationInput input{paired.states, selected, seconds_since(tools.launcher, timing_start), limit.left_s()};
      collected.diagnostics.add(compare_allocations(input, context, collected.evidence));
    }
    skip_empty_benchmarks(collected.evidence, selected, policy);
    locate(collected.evidence, benchmarks.head_arms, sides.renames);
    measured.measuring_s = seconds_since(tools.launcher, measuring_start);
    collected.diagnostics.add(run_late_checks({sides, benchmarks.base_arms, benchmarks.head_arms, selected,
                                               timed ? not_skipped : selected, collected.evidence, policy, max_cores},
                                              tools));
    const bool has_slowdown = std::ranges::any_of(collected.evidence, [&](const gate::Evidence& one) {
      return gate::decide(one, context.policy, today()).verdict == VerdictKind::slower;
    });
    if (request.pair.empty() && shard.of == 1 && timed && rule == nullptr && !has_slowdown) {
      const double limit_s = std::max(10.0, std::min(measured.measuring_s, limit.left_s()));
      for (const Finding& note : find_untimed_functions(sides, impact, not_skipped, tools.launcher, limit_s))
        collected.diagnostics.add(collected.coverage_notes.emplace_back(note));
    }
    if (request.pair.empty() && shard.of == 1)
      collected.changed_files = account_for_changes(sides.base, sides.head, selected, not_skipped);
  });
  if (collected.interruption) {
    for (const Cause& cause : paired.causes) collected.diagnostics.add(finding_of(cause));
  }
  measured.causes = std::move(paired.causes);
  for (BenchmarkState& state : paired.states) {
    if (!state.is_control && !state.measured.pairs.empty()) measured.tasks.push_back(std::move(state.measured));
  }
  return collected;
}

// Adds findings about the causes of the worst slowdowns, and then releases the cores. The comparison has taken
// `spent_s` so far.
void add_causes(ComparisonResult& result, const ComparisonContext& context, const ComparisonOptions& options,
                MeasuredBenchmarks measured, double spent_s) {
  Launcher& launcher = context.tools.launcher;
  const bool is_wanted = context.request.find_causes && context.request.pair.empty() && options.release.empty();
  if (!is_wanted || result.session.conclusion.self_check == SelfCheck::failed) return;
  std::vector<Slowdown> slowdowns;
  for (const Verdict& verdict : result.verdicts) {
    if (!needs_cause(verdict)) continue;
    const auto task = std::ranges::find_if(measured.tasks, [&](const PairedTask& paired) {
      const Series& series = primary_sample(paired.pairs.back()[1]).series;
      return paired.failure.empty() && series.lane == verdict.series.lane && series.impl == own_impl &&
             (series.benchmark == verdict.series.benchmark || paired.name() == verdict.series.benchmark);
    });
    if (task != measured.tasks.end()) slowdowns.push_back({&verdict, &*task});
  }
  if (slowdowns.empty()) return;
  const Deadline allowance_end = after(launcher, cause_allowance_s(spent_s)),
                 end = measured.end.value_or(allowance_end);
  const double profiling_s = seconds_until(launcher, std::min(allowance_end, end));
  try {
    const PatientInterrupts patient;  // Reading debug information can take seconds.
    for (const Cause& cause : find_causes(slowdowns, context.sides, context.tools, profiling_s, measured.causes))
      result.findings.push_back(finding_of(cause));
    measured.claim.reset();
    // If the user set a time limit, the bisection may use all of the remaining time.
    if (options.find_commits)
      options.find_commits(result, measured.measuring_s / double(measured.tasks.size()), seconds_until(launcher, end));
    throw_if_interrupted();
  } catch (const Error& error) {
    if (!error.is_interrupt()) throw;
    context.tools.listener.remark("note: the search for the cause was interrupted, but the verdict was already known");
    result.exits.push_back(error.exit);
  }
}

// Finds the source lines that declare changed benchmarks, so that CI can show each verdict next to the code.
void find_declarations(std::vector<Verdict>& verdicts, const Build& head, const Launcher& launcher) {
  constexpr int max_searches = 30;  // git reads all files for each search
  constexpr double max_search_s = 5;
  const Deadline end = after(launcher, max_search_s);
  int searches = 0;
  for (Verdict& v : verdicts) {
    const Shown status = shown_as(v);
    if (!v.source.empty() || status == Shown::same || status == Shown::added || status == Shown::skipped) continue;
    if (++searches > max_searches || launcher.now() > end) return;
    v.source = declaration_of(v.series.benchmark, "", head.dirty ? "" : head.commit);
  }
}

// Applies the policy, and derives the overall result. A shard is only judged later, together with the others.
ComparisonResult judge(const ComparisonContext& context, bool is_shard, ComparisonEvidence collected,
                       const EditedBenchmarks& edited) {
  const Policy& policy = context.policy;
  Store& store = context.tools.store;
  const std::int64_t session = context.session.id();
  if (const std::optional<Error> error = collected.interruption)
    throw_interrupted(*error, context, collected.evidence, collected.self_check,
                      std::move(collected.diagnostics.findings));
  const bool is_gate = context.request.kind == SessionKind::gate,
             is_trustworthy = collected.self_check != SelfCheck::failed;
  std::vector<Verdict> verdicts;
  for (const gate::Evidence& evidence : collected.evidence) verdicts.push_back(gate::decide(evidence, policy, today()));
  if (collected.has_failed_fast) mark_as_stopped(verdicts, "at the first slowdown");
  collected.diagnostics.add(mark_edited(verdicts, edited));
  if (!is_shard) gate::fail_if_nothing_was_measured(verdicts);
  if (is_gate) find_declarations(verdicts, context.sides.head.build, context.tools.launcher);
  collected.diagnostics.add(gate::ended_acknowledgements(policy, today()));
  if (is_trustworthy && !is_shard && !collected.has_failed_fast) {
    const std::vector<bool> withholds = gate::withholding(verdicts, policy.strict);
    for (std::size_t i = 0; i < verdicts.size(); ++i) verdicts[i].withholds = withholds[i];
    const std::vector<Finding> blocking = gate::withheld_by(verdicts, policy.strict, is_gate);
    if (!blocking.empty() && collected.others_share >= busy_machine_cpu_fraction)
      collected.diagnostics.add(notices::busy_machine("", 100 * collected.others_share));
    collected.diagnostics.add_blocking(blocking);
  }
  store.add(session, verdicts);
  // A resumed session has already stored some of the findings.
  const std::vector<Finding> stored_findings = store.findings(session);
  std::vector<Finding> new_findings = collected.diagnostics.findings;
  std::erase_if(new_findings,
                [&](const Finding& f) { return std::ranges::find(stored_findings, f) != stored_findings.end(); });
  store.add(session, new_findings);
  if (is_gate && is_trustworthy) update_regressions(store, context.session.record(), verdicts);
  std::vector<Exit> exits = gate::exits(verdicts, policy.strict, is_trustworthy);
  Session record = context.session.record();
  record.conclusion.self_check = collected.self_check;
  return {.session = std::move(record),
          .base = context.sides.base.build,
          .head = context.sides.head.build,
          .verdicts = std::move(verdicts),
          .findings = std::move(collected.diagnostics.findings),
          .doubts = std::move(collected.diagnostics.doubts),
          .exits = std::move(exits),
          .changed_files = std::move(collected.changed_files),
          .coverage_notes = std::move(collected.coverage_notes),
          .steps = std::move(collected.steps)};
}

// Uses the gate's rule if `rule` is null.
ComparisonResult compare(const Request& request, const VersionPair& sides, Tools& tools,
                         const ComparisonOptions& options, const StoppingRule* rule, const EditedBenchmarks& edited) {
  const Policy policy = in_force(sides.policy, request);
  const Shard& shard = options.shard;
  NewSession wanted{request.kind, options.parent, sides.base.build, sides.head.build,
                    request.measuring.seed.value_or(drawn_seed())};
  Random random(wanted.seed);
  const Deadline start = tools.launcher.now();
  std::unique_ptr<OpenSession> session;
  try {
    const bool counts = counts_instructions(tools.launcher, policy.metrics);
    SelectedBenchmarks benchmarks;
    try {
      benchmarks = select_benchmarks(request, sides, policy, tools.launcher);
    } catch (const Error& error) {
      if (!error.is_interrupt()) refuse_missing_data_of_listings(sides);  // That may be why nothing was listed.
      throw;
    }
    refuse_missing_data(sides, benchmarks.base_arms, benchmarks.head_arms);
    keep_unmatched(benchmarks.matched, edited);
    wanted.details = details_of(request, sides, policy, options, tools.launcher.core());
    session = request.resume ? std::make_unique<OpenSession>(
                                   tools.store, reopen_newest(tools.store, request.kind, *wanted.base, *wanted.head))
                             : std::make_unique<OpenSession>(tools.store, wanted);
    const ComparisonContext context{request, sides, policy, tools, random, wanted, *session};
    MeasuredBenchmarks measured;
    ComparisonResult result =
        judge(context, shard.of > 1, measure(context, options, counts, benchmarks, rule, measured), edited);
    const std::size_t stored = result.findings.size();
    add_causes(result, context, options, std::move(measured),
               options.prepared_s + seconds_since(tools.launcher, start));
    if (options.then) options.then(result);
    tools.store.add(session->id(), std::span<const Finding>(result.findings).subspan(stored));
    if (shard.of == 1) {
      result.session.conclusion = conclusion_of(result);
    } else {
      result.session.conclusion.headline = fmt::format("Part {} of {} was measured", shard.number, shard.of);
    }
    tools.store.conclude(session->id(), result.session.conclusion);
    session->done();
    return result;
  } catch (const Error& error) {
    record_comparison_error(error, wanted, std::move(session), tools.store);
    throw;
  }
}

}  // namespace

ComparisonResult compare(const Request& request, const VersionPair& sides, Tools& tools,
                         const ComparisonOptions& options) {
  const StoppingRule fixed = rule_of_fixed_pairs(options.fixed_pairs, in_force(sides.policy, request).tolerance);
  return compare_despite_edits(request, sides, tools, options,
                               [&](const Request& part, const VersionPair& versions,
                                   const ComparisonOptions& part_options, const EditedBenchmarks& edited) {
                                 return compare(part, versions, tools, part_options,
                                                options.fixed_pairs > 0 ? &fixed : nullptr, edited);
                               });
}

ComparisonResult compare(const Request& request, const VersionPair& sides, Tools& tools, const StoppingRule& rule) {
  return compare(request, sides, tools, {}, &rule, {});
}

}  // namespace harness
