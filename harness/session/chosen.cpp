#include "harness/session/chosen.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>

#include "harness/notice.h"
#include "harness/notices.h"
#include "harness/session/weighing.h"
#include "harness/sides/likely_renames.h"
#include "harness/sides/unlisted.h"
#include "harness/sides/unrun.h"

namespace harness {
namespace {

// The pairing that was asked for, where every benchmark can be paired so.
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

// One by one if there are few.
std::vector<Finding> renamed(const std::vector<gate::Evidence>& unmatched) {
  constexpr std::size_t most_alone = 2, most_named = 10;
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
    if (renames.size() <= most_alone) findings.push_back(notices::may_be_renamed("", renames[i].from, renames[i].to));
    if (i < most_named) all += fmt::format("{}{} is now {}", i == 0 ? "" : ", ", renames[i].from, renames[i].to);
  }
  if (renames.size() <= most_alone) return findings;
  if (renames.size() > most_named) all += fmt::format(" and {} more", renames.size() - most_named);
  return {several_may_be_renamed("", renames.size(), all)};
}

}  // namespace

Chosen choose(const Request& request, const Sides& sides, const Policy& policy, Launcher& launcher) {
  std::vector<Unlisted> not_in_base, not_in_head;
  Chosen chosen{selection_of(request, sides)};
  chosen.base_arms = arms_of(launcher, sides.base.suites, request.measuring.lanes, &not_in_base);
  chosen.head_arms = arms_of(launcher, sides.head.suites, request.measuring.lanes, &not_in_head);
  chosen.matched = match_listed(chosen.base_arms, not_in_base, chosen.head_arms, not_in_head, chosen.selection);
  const std::vector<Task>& tasks = chosen.matched.tasks;
  if (request.pairing) override_pairing(chosen.matched.tasks, *request.pairing);

  const auto add = [&](const std::vector<Finding>& more) {
    std::ranges::copy(more, std::back_inserter(chosen.findings));
  };
  if (measures_time(policy.metrics) && !sides.unlike_layouts.empty())  // counts do not mind layout
    add({notices::layouts_differ("", sides.unlike_layouts)});
  add(sides.findings);
  add(chosen.matched.findings);
  if (not_in_head.empty()) add(unrun(sides.added_benchmarks, chosen.head_arms));
  add(competitors(chosen.base_arms));
  add(competitors(chosen.head_arms));
  add(doubled(tasks));
  if (measures_memory(policy.metrics) && std::ranges::none_of(tasks, is_program)) {
    const Finding finding = notices::no_program_to_weigh("");
    const bool is_all = std::ranges::all_of(policy.metrics, [](Metric metric) { return metric == Metric::memory; });
    if (is_all) throw Error(Exit::usage, finding.text, Setting::metrics);
    add({finding});
  }
  add(renamed(chosen.matched.unmatched));
  return chosen;
}

}  // namespace harness
