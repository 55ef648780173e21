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
#include "harness/process/machine/machine.h"
#include "harness/record/plan_for_targets.h"
#include "harness/record/timing.h"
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

TimingPlan plan_with_targets(const budget::Targets& targets, const std::vector<std::unique_ptr<Arm>>& arms,
                             const Selection& selection, bool is_only_for_targets) {
  const std::string project = find_project(".");
  Selection with_on_demand = selection;
  with_on_demand.on_demand = true;
  TimingPlan plan{.targets = targets.budgets, .offered = tasks_of(arms, with_on_demand)};
  plan.needs =
      needs_of(plan.targets, budget::chart_rows(budget::charts_of(project.empty() ? "." : project)), plan.offered);
  if (is_only_for_targets && plan.needs.empty())
    throw Error(Exit::usage,
                "nothing to measure: no target or chart uses these benchmarks; list the targets: swarmperf targets");
  for (const Task& task : plan.offered) {
    const bool is_usual_platform = task.base_arm->lane_arguments.empty() && !is_for_targets(task.base_arm->suite);
    if (!is_only_for_targets && is_usual_platform && selected(*task.base_arm, task.base, selection))
      plan.selected.push_back({task});
  }
  return plan;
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
  TimingPlan plan;
  if (follows_targets) {
    plan = plan_with_targets(targets, arms, selection, request.is_for_targets);
  } else {
    std::vector<Task> chosen = tasks_of(arms, selection);
    if (request.gaps) keep_scorecard_gaps(chosen, tools);
    for (Task& task : chosen) plan.selected.push_back({std::move(task)});
  }
  const std::vector<Task> tasks = plan.tasks();
  const std::vector<Finding> duplicates = duplicate_name_findings(tasks);

  const auto claim = tools.launcher.claim_machine([&](const std::string& line) { tools.listener.say(line); });
  Build build = build_here(suites, tools.store.path());
  const std::optional<Finding> commit_warning = leave_out_doubtful_commit(suites, tools.store, build);
  warn_about_untracked_files(build, tools);
  OpenSession session(tools.store, {SessionKind::run, std::nullopt, std::nullopt, build, seed, "{}"});
  BuildCode code = code_in_place({build, suites});
  keep_code(tools.store, build, code, tasks, Side::solo);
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
  if (timed) {
    TimingResult timing = time_build({tools, effort, random, session.id(), limit_s, request.launches}, plan);
    std::ranges::move(timing.failures, std::back_inserter(result.failures));
    if (!timing.left_out.empty()) tools.store.add(session.id(), no_time_for(timing.left_out));
  }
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
