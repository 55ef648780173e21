#include "harness/record/single_run.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <functional>
#include <iterator>
#include <map>
#include <set>

#include "harness/compare/metrics/counting.h"
#include "harness/git/sources.h"
#include "harness/impact/code_identities.h"
#include "harness/model/notices.h"
#include "harness/pairing/groups.h"
#include "harness/process/machine/machine.h"
#include "harness/record/plan_for_targets.h"
#include "harness/record/target_timing.h"
#include "harness/runs/open_session.h"
#include "harness/support/error.h"
#include "harness/targets/charts.h"
#include "harness/targets/gaps.h"
#include "harness/targets/scorecard.h"
#include "harness/versions/benchmark_selection.h"
#include "harness/versions/in_place_build.h"
#include "harness/versions/local_build.h"
#include "harness/versions/local_rebuild.h"
#include "harness/versions/target_suites.h"
#include "harness/versions/unlisted_suites.h"

namespace harness {
namespace {

// Keeps only the tasks whose results this machine's scorecard lacks.
void keep_scorecard_gaps(std::vector<Task>& tasks, Tools& tools) {
  const budget::Targets targets = budget::read_targets("");
  const Scorecard card = budget::scorecard(targets, tools.store, this_machine().machine_class);
  std::vector<budget::Place> offered;
  std::set<std::string> default_lanes;  // the lanes that suites use without arguments
  for (const Task& task : tasks) {
    offered.push_back(place_of_task(task));
    if (task.base_arm->lane_arguments.empty()) default_lanes.insert(task.base_arm->listing.lane);
  }
  const budget::Gaps gaps = budget::gaps_of(targets.budgets, card.budgets, offered, default_lanes);
  std::erase_if(tasks, [&](const Task& task) { return !gaps.places.contains(place_of_task(task)); });
  if (!gaps.beyond.empty())
    tools.listener.remark(
        fmt::format("skipped, because they belong to other suites or platforms, or run on demand only: {}",
                    fmt::join(gaps.beyond, ", ")));
  if (tasks.empty()) {
    throw Error(
        Exit::usage,
        "nothing to measure: no benchmark here can settle a target that is unsure or not measured yet; list the "
        "targets: swarmperf targets");
  }
  tools.listener.say(fmt::format("gaps   {} targets are not measured yet or unsure", gaps.targets));
}

bool has_targets() {
  const std::string project = find_project(".");
  return !project.empty() && (std::filesystem::exists(project + "/" + budget::targets_path) ||
                              std::filesystem::exists(project + "/" + budget::budgets_path));
}

// Returns the suite's default platform, and those that a target names. Listing any other platform could take seconds.
std::vector<std::string> named_lanes(const Listing& listing, const std::vector<budget::Budget>& targets) {
  std::vector<std::string> lanes = {listing.lane};
  for (const auto& lane : listing.lanes) {
    const bool is_named = std::ranges::any_of(targets, [&](const budget::Budget& b) {
      return (b.lane + " " + budget::compared_with(b)).find(lane.first) != std::string::npos;
    });
    if (is_named) lanes.push_back(lane.first);
  }
  return lanes;
}

// Returns the arms of suites that exist only for targets: all of them, or only those that the targets in `named_by`
// need. It isn't a failure if such a suite can't be listed, for instance because this machine has no browser.
std::vector<std::unique_ptr<Arm>> arms_for_targets(Tools& tools, std::vector<UnlistedSuite>& unlisted,
                                                   const std::vector<budget::Budget>* named_by) {
  std::vector<std::unique_ptr<Arm>> arms;
  for (const SuiteSpec& suite : suites_for_targets()) {
    try {
      const std::vector<std::string> lanes =
          named_by == nullptr ? std::vector<std::string>{"*"} : named_lanes(tools.launcher.list(suite, {}), *named_by);
      std::ranges::move(arms_of(tools.launcher, {suite}, lanes), std::back_inserter(arms));
    } catch (const Error& error) {
      if (error.exit != Exit::benchmark) throw;
      unlisted.push_back({suite.name, error});
    }
  }
  return arms;
}

// Node and browsers start slowly, so this makes copies of their arms that run several benchmarks in one process. It's
// used if a rough answer suffices. Such benchmarks are never compared between versions, so they need no fixed number of
// iterations.
class GroupingArms {
 public:
  const Arm* of(const Arm* arm) {
    if (arm->listing.start_s < slow_start_s) return arm;
    const auto [found, is_new] = arms_.try_emplace(arm, *arm);
    if (is_new) {
      found->second.listing.fixed_iterations = false;
      found->second.listing.takes_several = true;
    }
    return &found->second;
  }

 private:
  std::map<const Arm*, Arm> arms_;  // keyed by the original arm
};

struct NeededTasks {
  std::vector<Need> needs = {};
  std::vector<Task> in_rounds = {};  // for the needs
  std::vector<Task> alone = {};      // suites without a declaration can't measure briefly or take turns on request
};

NeededTasks needed_tasks(const std::vector<budget::Budget>& targets, const std::vector<budget::Budget>& chart_rows,
                         const std::vector<Task>& offered) {
  std::set<budget::Place> declared, in_rounds, alone;
  for (const Task& task : offered) {
    if (task.base_arm->listing.declared) declared.insert(place_of_task(task));
  }
  NeededTasks needed;
  for (const Need& need : needs_of(targets, chart_rows, offered)) {
    const budget::Place other = need.other.value_or(need.own);
    const bool is_declared = declared.contains(need.own) && declared.contains(other);
    (is_declared ? in_rounds : alone).insert({need.own, other});
    if (is_declared) needed.needs.push_back(need);
  }
  if (in_rounds.empty() && alone.empty())
    throw Error(Exit::usage,
                "nothing to measure: no target or chart uses these benchmarks; list the targets: swarmperf targets");
  for (const Task& task : offered) {
    if (in_rounds.contains(place_of_task(task))) needed.in_rounds.push_back(task);
    if (alone.contains(place_of_task(task))) needed.alone.push_back(task);
  }
  return needed;
}

Finding no_time_for(const std::vector<std::string>& benchmarks) {
  return (benchmarks.size() == 1 ? notices::no_time_for_one : notices::no_time_for_some)("", benchmarks.size(),
                                                                                         benchmarks.front());
}

void warn_about_untracked_files(const Build& build, Tools& tools) {
  if (!build.dirty) return;
  const std::vector<std::string> files = only_new_files("", tools.store.path());
  if (files.empty()) return;
  tools.listener.remark(fmt::format(
      "note: the result is stored as one of uncommitted changes ({}), because git doesn't know {}{}; if a benchmark "
      "writes {}, add {} to .gitignore",
      short_commit(build.commit, true), files[0],
      files.size() == 1 ? "" : fmt::format(" and {} more", files.size() - 1), files.size() == 1 ? "it" : "them",
      files.size() == 1 ? "it" : "them"));
}

}  // namespace

RunResult run_alone(const RunRequest& request, Tools& tools) {
  const MeasurementOptions& measuring = request.measuring;
  const bool timed = needs_launches(request.metrics), should_count = counts_something(tools.launcher, request.metrics);
  const std::uint64_t seed = measuring.seed.value_or(drawn_seed());
  Random random(seed);
  const Effort effort{.batches = 6};                    // more batches wouldn't help: most noise is between processes
  double limit_s = measuring.time_limit_s.value_or(0);  // 0: no limit
  Selection selection;
  selection.filter = measuring.filter;
  rebuild_suites_here(request.suite, Rebuild::always, tools.listener);
  auto suites = suites_here(request.suite, measuring);
  limit_launches(measuring, suites);
  std::vector<std::string> lanes = measuring.lanes;
  const bool covers_all_targets = request.is_for_targets || (timed && request.suite.empty() && lanes.empty() &&
                                                             !selection.filter.includes() && has_targets());
  if (lanes.empty() && (request.gaps || covers_all_targets)) lanes = {"*"};
  const bool follows_targets = covers_all_targets && !request.gaps;
  const budget::Targets targets = follows_targets ? budget::read_targets("") : budget::Targets();
  std::vector<UnlistedSuite> unlisted, unlisted_for_targets;
  std::vector<std::unique_ptr<Arm>> arms;
  // If all suites have the tag `targets`, they're only added below.
  if (!suites.empty() || !covers_all_targets) arms = arms_of(tools.launcher, suites, lanes, &unlisted);
  if (covers_all_targets) {
    std::ranges::move(
        arms_for_targets(tools, unlisted_for_targets, request.is_for_targets ? &targets.budgets : nullptr),
        std::back_inserter(arms));
  }
  if (suites.empty() && arms.empty()) {
    if (!unlisted_for_targets.empty()) throw Error(unlisted_for_targets.front().error);
    throw Error(Exit::usage, "nothing to measure: no target uses any suite; list the targets: swarmperf targets");
  }
  if (suites.empty()) suites = {arms.front()->suite};  // The build is described by a suite.
  std::vector<Task> tasks, must_have_tasks;
  NeededTasks needed;
  if (follows_targets) {
    const std::string project = find_project(".");
    const std::vector<budget::Budget> chart_rows =
        budget::chart_rows(budget::charts_of(project.empty() ? "." : project));
    Selection with_on_demand = selection;
    with_on_demand.on_demand = true;
    if (request.is_for_targets) {
      needed = needed_tasks(targets.budgets, chart_rows, tasks_of(arms, with_on_demand));
      tasks = std::move(needed.alone);
    } else {
      PlanForTargets plan = plan_for_targets(targets.budgets, tasks_of(arms, with_on_demand), selection, chart_rows);
      must_have_tasks = std::move(plan.first);
      tasks = std::move(plan.then);
    }
  } else {
    tasks = tasks_of(arms, selection);
  }
  if (request.gaps) keep_scorecard_gaps(tasks, tools);
  std::vector<Finding> duplicates = duplicate_name_findings(must_have_tasks);
  std::ranges::move(duplicate_name_findings(tasks), std::back_inserter(duplicates));
  const auto claim = tools.launcher.claim_machine([&](const std::string& line) { tools.listener.say(line); });
  Build build = build_here(suites, tools.store.path());
  const std::optional<Finding> commit_warning = leave_out_doubtful_commit(suites, tools.store, build);
  warn_about_untracked_files(build, tools);
  OpenSession session(tools.store, {SessionKind::run, std::nullopt, std::nullopt, build, seed, "{}"});
  BuildCode code = code_in_place({build, suites});
  for (const std::vector<Task>* batch : {&needed.in_rounds, &must_have_tasks, &tasks})
    keep_code(tools.store, build, code, *batch, Side::solo);
  RunResult result;
  SoloCountResults counted;
  if (should_count) {
    const Deadline start = tools.launcher.now();
    counted = count_alone({tools, session.id(), effort, random, timed ? 0.5 * limit_s : limit_s, timed}, suites,
                          measuring.lanes, selection);
    if (limit_s > 0) limit_s = std::max(1.0, limit_s - seconds_since(tools.launcher, start));
    for (const auto& [task, launch] : counted.failed) {
      if (timed) continue;
      tools.store.add(session.id(), std::span(&launch, 1));
      result.failures.push_back(failed(session.id(), task, launch));
    }
  }
  // A suite that can't be listed is a failure, unless the user filtered for benchmarks and those were found.
  const bool unlisted_are_failures = !selection.filter.includes();
  for (const auto& more : {competitor_findings(arms), command_findings(suites), duplicates,
                           unlisted_are_failures ? std::vector<Finding>() : findings_of(unlisted, ""),
                           findings_of(unlisted_for_targets, "")})
    counted.findings.insert(counted.findings.end(), more.begin(), more.end());
  if (commit_warning) counted.findings.insert(counted.findings.begin(), *commit_warning);
  for (const Finding& f : counted.findings) tools.store.add(session.id(), f);
  const auto scorecard = [&] {
    // The scorecard ignores running sessions, so close this one for a moment.
    tools.store.end(session.id(), SessionState::partial);
    Scorecard card = budget::scorecard(targets, tools.store, session.record().machine.machine_class);
    tools.store.reopen(session.id(), session.record().machine.fingerprint);
    return card;
  };
  GroupingArms grouping_arms;
  bool are_must_haves_done = must_have_tasks.empty();  // until then, only must-haves are measured again
  const auto still_unclear = [&]() -> std::function<bool(const Task&)> {
    std::vector<budget::Budget> relevant_targets = targets.budgets;
    std::vector<BudgetResult> results = scorecard().budgets;
    if (!are_must_haves_done) {
      std::erase_if(results, [](const BudgetResult& r) { return r.tier != must_have; });
      std::erase_if(relevant_targets, [](const budget::Budget& b) { return b.tier != must_have; });
    }
    const std::set<budget::Place> places = budget::deciding_places(relevant_targets, results);
    return [places](const Task& task) { return places.contains(place_of_task(task)); };
  };
  const auto time_batch = [&](std::vector<Task>& batch, double batch_limit_s) {
    std::vector<TimedTask> timed_tasks;
    for (Task& task : batch) {
      const bool has_history = !covers_all_targets || has_own_history(task);
      if (!has_history) task.base_arm = grouping_arms.of(task.base_arm);
      timed_tasks.push_back(
          {.task = std::move(task), .session = session.id(), .wanted = has_history ? Precision() : rough});
    }
    const Deadline start = tools.launcher.now();
    TimingContext context{tools, effort, random, seed, batch_limit_s, request.launches};
    if (!targets.budgets.empty()) context.still_unclear = still_unclear;
    TimingResult timing = time_alone(context, std::move(timed_tasks));
    if (limit_s > 0) limit_s = std::max(1.0, limit_s - seconds_since(tools.launcher, start));
    std::ranges::move(timing.failures, std::back_inserter(result.failures));
    if (!timing.left_out.empty()) tools.store.add(session.id(), no_time_for(timing.left_out));
  };
  if (!needed.needs.empty()) {
    const Deadline start = tools.launcher.now();
    std::ranges::move(
        time_in_rounds({tools, random, seed, session.id(), targets.budgets, limit_s}, needed.in_rounds, needed.needs),
        std::back_inserter(result.failures));
    if (limit_s > 0) limit_s = std::max(1.0, limit_s - seconds_since(tools.launcher, start));
  }
  if (timed && !must_have_tasks.empty()) {
    time_batch(must_have_tasks,
               limit_s * double(must_have_tasks.size()) / double(must_have_tasks.size() + tasks.size()));
    tools.listener.say(must_haves_summary(targets.budgets, scorecard()));
    are_must_haves_done = true;
  }
  if (timed && !tasks.empty()) time_batch(tasks, limit_s);
  for (const UnlistedSuite& each : unlisted) {
    if (unlisted_are_failures)
      result.failures.push_back(
          {session.id(), each.suite, each.suite, std::string(own_impl), Listing().lane, each.error.what()});
  }
  session.done();
  result.session = session.record();
  result.summaries = summarise(tools.store.launches(session.id()));
  result.findings = tools.store.findings(session.id());
  return result;
}

}  // namespace harness
