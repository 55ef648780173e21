#include "harness/compare/selected_benchmarks.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "harness/compare/diagnostics.h"
#include "harness/compare/memory/heap_runs.h"
#include "harness/compare/memory/memory_comparison.h"
#include "harness/compare/metrics/metric_declarations.h"
#include "harness/compare/pull_request_lines.h"
#include "harness/model/notices.h"
#include "harness/profile/crash_site.h"
#include "harness/versions/likely_renames.h"
#include "harness/versions/missing_data.h"
#include "harness/versions/unlisted_suites.h"
#include "harness/versions/unregistered_benchmarks.h"

namespace harness {
namespace {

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
    const std::string& name = e.contrast.series.benchmark;
    if (e.obstacle->kind == VerdictKind::missing) removed.push_back(name);
    if (e.obstacle->kind == VerdictKind::added && e.obstacle->reason == Unmeasured::none) added.push_back(name);
  }
  const std::vector<Rename> renames = likely_renames(removed, added);
  std::vector<Finding> findings;
  std::vector<std::string> listed;
  for (const Rename& rename : renames) {
    findings.push_back(notices::may_be_renamed("", rename.from, rename.to));
    if (listed.size() < max_listed) listed.push_back(rename.from + " is now " + rename.to);
  }
  if (renames.size() <= max_separate_findings) return findings;
  const std::string more = renames.size() > max_listed ? fmt::format(" and {} more", renames.size() - max_listed) : "";
  return {several_may_be_renamed("", renames.size(), fmt::format("{}{}", fmt::join(listed, ", "), more))};
}

// Begins the message as the note of a failed benchmark begins: "shop.go:8 in head: ".
Error with_crash_site(const UnlistedVersion& error, const VersionPair& sides, const Launcher& launcher) {
  constexpr double limit_s = 10;
  const Version& version = error.is_head ? sides.head : sides.base;
  const bool has_hung = error.setting == Setting::launch_limit;
  const std::string line = has_hung ? "" : line_of_failed_listing(error.suite, version, launcher, limit_s);
  const std::string text =
      fmt::format("{}{}: {}", line.empty() ? "" : line + " in ", error.is_head ? "head" : "base", error.what());
  return {error.exit, error.is_head ? with_lines_of_pull_request(text, version.build) : text, error.setting};
}

}  // namespace

ListedVersions select_benchmarks(const PlannedComparison& planned, const Policy& policy, Launcher& launcher) {
  const VersionPair& sides = planned.sides;
  ListedVersions listed;
  try {
    listed = list_versions(planned.request, sides, launcher);
  } catch (const UnlistedVersion& error) {
    refuse_missing_data_of_listings(sides);
    throw with_crash_site(error, sides, launcher);
  } catch (const Error& error) {
    if (!error.is_interrupt()) refuse_missing_data_of_listings(sides);  // That may be why nothing was listed.
    throw;
  }
  std::vector<Task>& tasks = listed.matched.tasks;
  for (Task& task : tasks) {
    if (measures_time(policy.metrics)) task.judged_metric = planned.request.metric_name;
    task.pairing = planned.request.pairing.value_or(task.pairing);
    if (!planned.request.pairing || can_pair(task, task.pairing)) continue;
    const char* const advice = "choose another, or leave the benchmark out; swarmperf list shows the pairings";
    const std::string name = task.pairing == Pairing::twin ? "shared" : fmt::format("{}", task.pairing);
    throw Error(Exit::usage, fmt::format("{}: {} does not support this pairing; {}", name, task.base.name, advice),
                Setting::pairing);
  }
  Diagnostics notes;
  if (measures_time(policy.metrics) && !sides.unlike_layouts.empty())  // counts don't depend on layout
    notes.add(notices::layouts_differ("", sides.unlike_layouts));
  notes.add(sides.findings);
  notes.add(listed.matched.findings);
  if (listed.unlisted_in_head.empty())
    notes.add(find_unregistered_benchmarks(sides.added_benchmarks, listed.head_arms));
  notes.add(competitor_findings(listed.base_arms));
  notes.add(competitor_findings(listed.head_arms));
  for (const Version* side : {&sides.base, &sides.head}) notes.add(command_findings(side->suites));
  notes.add(duplicate_name_findings(tasks));
  if (policy.metrics == std::vector<Word<Metric>>{Metric::declared} && !tasks.empty() &&
      std::ranges::none_of(tasks, has_declared_metrics))
    throw Error(
        Exit::usage,
        "no benchmark declares a metric beside its time; give a counter a direction with metrics in its [[suite]]",
        Setting::metrics);
  const auto has_memory = [](const Task& task) { return is_program(task) || why_heap_is_hidden(task).empty(); };
  if (policy.metrics == std::vector<Word<Metric>>{Metric::memory} && !tasks.empty() &&
      std::ranges::none_of(tasks, has_memory))
    throw Error(Exit::usage, notices::no_program_to_weigh("").text, Setting::metrics);
  notes.add(rename_findings(listed.matched.unmatched));
  listed.matched.findings = std::move(notes.findings);
  refuse_missing_data(sides, listed.base_arms, listed.head_arms);
  apply_edits(listed.matched, planned.edited, sides);
  return listed;
}

}  // namespace harness
