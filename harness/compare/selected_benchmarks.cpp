#include "harness/compare/selected_benchmarks.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>

#include "harness/compare/memory_comparison.h"
#include "harness/notice.h"
#include "harness/notices.h"
#include "harness/versions/likely_renames.h"
#include "harness/versions/unlisted_suites.h"
#include "harness/versions/unregistered_benchmarks.h"

namespace harness {
namespace {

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
  constexpr std::size_t most_separate = 2, most_named = 10;
  std::vector<std::string> gone, added;
  for (const gate::Evidence& e : unmatched) {
    const VerdictKind kind = e.obstacle ? e.obstacle->kind : VerdictKind::same;
    if (kind == VerdictKind::missing) gone.push_back(e.contrast.series.benchmark);
    if (kind == VerdictKind::added) added.push_back(e.contrast.series.benchmark);
  }
  const std::vector<Rename> renames = likely_renames(gone, added);
  std::vector<Finding> findings;
  std::string all;
  for (std::size_t i = 0; i < renames.size(); ++i) {
    if (renames.size() <= most_separate)
      findings.push_back(notices::may_be_renamed("", renames[i].from, renames[i].to));
    if (i < most_named) all += fmt::format("{}{} is now {}", i == 0 ? "" : ", ", renames[i].from, renames[i].to);
  }
  if (renames.size() <= most_separate) return findings;
  if (renames.size() > most_named) all += fmt::format(" and {} more", renames.size() - most_named);
  return {several_may_be_renamed("", renames.size(), all)};
}

}  // namespace

SelectedBenchmarks select_benchmarks(const Request& request, const VersionPair& sides, const Policy& policy,
                                     Launcher& launcher) {
  std::vector<UnlistedSuite> not_in_base, not_in_head;
  SelectedBenchmarks benchmarks{selection_of(request, sides)};
  benchmarks.base_arms = arms_of(launcher, sides.base.suites, request.measuring.lanes, &not_in_base);
  benchmarks.head_arms = arms_of(launcher, sides.head.suites, request.measuring.lanes, &not_in_head);
  benchmarks.matched =
      match_listed(benchmarks.base_arms, not_in_base, benchmarks.head_arms, not_in_head, benchmarks.selection);
  const std::vector<Task>& tasks = benchmarks.matched.tasks;
  if (request.pairing) override_pairing(benchmarks.matched.tasks, *request.pairing);

  const auto add = [&](const std::vector<Finding>& more) {
    std::ranges::copy(more, std::back_inserter(benchmarks.findings));
  };
  if (measures_time(policy.metrics) && !sides.unlike_layouts.empty())  // counts don't depend on layout
    add({notices::layouts_differ("", sides.unlike_layouts)});
  add(sides.findings);
  add(benchmarks.matched.findings);
  if (not_in_head.empty()) add(find_unregistered_benchmarks(sides.added_benchmarks, benchmarks.head_arms));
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

}  // namespace harness
