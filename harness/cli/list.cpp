// list: what the suites have, in which lanes, and where it is declared.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <memory>
#include <nlohmann/json.hpp>

#include "harness/cli/verb.h"
#include "harness/config/config.h"
#include "harness/pairing/process_launcher.h"
#include "harness/process/adapter.h"
#include "harness/process/machine/machine.h"
#include "harness/process/protocol/runtime_traits.h"
#include "harness/process/protocol/strict_listing.h"
#include "harness/text/json.h"
#include "harness/text/plural.h"
#include "harness/text/printable_text.h"
#include "harness/text/progress.h"
#include "harness/text/text.h"
#include "harness/versions/benchmark_selection.h"
#include "harness/versions/local_build.h"
#include "harness/versions/local_rebuild.h"
#include "harness/versions/unlisted_suites.h"

namespace cli::list_verb {
namespace {

using namespace harness;

struct UnmeasuredBenchmark {
  std::string name, suite, why;
};

// Returns the benchmarks that skipped themselves in the listing, or that swarmperf refuses to measure.
std::vector<UnmeasuredBenchmark> unmeasured_of(const std::vector<std::unique_ptr<Arm>>& arms, const Filter& filter) {
  std::vector<UnmeasuredBenchmark> all;
  for (const auto& arm : arms) {
    for (const auto& [name, reason] : arm->listing.skipped) {
      if (filter.matches(arm->suite.prefix + name))
        all.push_back({arm->suite.prefix + name, arm->suite.name, reason.empty() ? "it skips itself" : reason});
    }
  }
  return all;
}

Exit list_verb(const Common& common, const std::string& command) {
  {
    Progress progress(common.quiet);
    rebuild_suites_here(command, Rebuild::if_missing, progress);
  }
  ProcessLauncher launcher;
  std::vector<UnlistedSuite> unlisted;
  const auto arms = arms_of(launcher, suites_here(command, common.measuring()), common.lanes, &unlisted);
  for (const auto& arm : arms) {
    // A benchmark that fails mustn't look like one that works, so this throws its tool's error.
    if (std::ranges::any_of(arm->listing.benchmarks, has_failed_in_listing)) list_suite_strictly(arm->suite);
  }
  const std::vector<Finding> findings = findings_of(unlisted, "");
  const Exit exit = findings.empty() ? Exit::ok : Exit::benchmark;
  Selection selection;
  selection.filter = Filter(common.filter);
  selection.on_demand = true;
  const std::vector<Task> tasks = tasks_of(arms, selection);
  const std::vector<UnmeasuredBenchmark> unmeasured = unmeasured_of(arms, selection.filter);
  // Some programs only get the clock for a shared core if a gate builds them, so the user's own build lacks it.
  const std::string project = find_project(".");
  const bool gate_builds =
      !project.empty() && !read_config(project, WithoutSuites::accepted).value_or(Config()).build.commands.empty();
  const auto shares_core = [&](const Task& t) {
    return t.base.twin || (gate_builds && !why_no_clock(t.base_arm->suite.kind).empty());
  };
  if (common.json) {
    nlohmann::json out = json_head(this_machine());
    out["results"] = nlohmann::json::array();
    for (const Task& t : tasks) {
      out["results"].push_back({{"benchmark", t.base.name},
                                {"impl", t.base.impl},
                                {"lane", t.base_arm->listing.lane},
                                {"suite", t.base_arm->suite.name},
                                {"version", t.base.version},
                                {"clock", t.base.clock},
                                {"tags", t.base.tags},
                                {"twin", shares_core(t)},
                                {"source", t.base.source}});
    }
    out["skipped"] = nlohmann::json::array();
    for (const auto& [name, suite, why] : unmeasured)
      out["skipped"].push_back({{"benchmark", name}, {"suite", suite}, {"why", why}});
    out["findings"] = json_of(findings);
    out["exit"] = int(exit);
    fmt::print("{}", json_text(out));
    return exit;
  }
  std::vector<std::vector<std::string>> rows;
  for (const Task& t : tasks) {
    rows.push_back({t.base.name, t.base.impl == own_impl ? "" : t.base.impl, t.base_arm->listing.lane, t.base.clock,
                    shares_core(t) ? "shared" : "alternate", fmt::format("{}", fmt::join(t.base.tags, " ")),
                    t.base.source});
  }
  fmt::print("{}", table({{"benchmark"},
                          {"implementation", false, true},
                          {"platform", false, true},
                          {"clock", false, true},
                          {"pairing", false, true},
                          {"tags", false, true},
                          {"declared at"}},
                         rows));
  if (!unmeasured.empty()) fmt::print("\nNot measured:\n");
  for (const UnmeasuredBenchmark& b : unmeasured) fmt::print("  {}\n", visible(b.name + ": " + b.why));
  const auto in_turns = std::count_if(tasks.begin(), tasks.end(), [&](const Task& t) { return !shares_core(t); });
  if (in_turns > 0) {
    fmt::print(
        "\n{} of {} cannot share a core with another version, so both take turns; for the reasons: swarmperf explain "
        "N060\n",
        in_turns, number_of(tasks.size(), "benchmark"));
  }
  for (const auto& arm : arms) {
    if (arm->listing.lanes.size() < 2) continue;
    std::string lanes;
    for (const auto& [lane, arguments] : arm->listing.lanes) lanes += " " + lane;
    fmt::print("\n{} runs on{}\n", command.empty() ? "suite " + arm->suite.name : command, lanes);
  }
  for (const Finding& f : findings) fmt::print("\n{}", finding_line(f));
  return exit;
}

VERB("list", "List the benchmarks", [](App app) {
  auto common = std::make_shared<Common>();
  auto suite = std::make_shared<std::string>();
  app.add_option("--suite", *suite, "a suite of bench.toml, or any benchmark command (default: all suites)");
  common->add_kind(app);
  common->add_selection(app);
  app.add_option("--timeout", common->limit,
                 "kill a suite after this long, such as 3m (default: 60s, or as in bench.toml)");
  common->add_output(app);
  return [common, suite] { return list_verb(*common, *suite); };
});

}  // namespace
}  // namespace cli::list_verb
