// backfill: runs of earlier commits, so that a history says something from its first day. A verb of its own, not an
// option of run: what run measures is the build that is here, and it ends in one session.
#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <nlohmann/json.hpp>

#include "harness/builds/build_cache.h"
#include "harness/builds/builder.h"
#include "harness/cli/shared_store.h"
#include "harness/cli/verb.h"
#include "harness/config/config.h"
#include "harness/engine.h"
#include "harness/model/shown_series.h"
#include "harness/process/machine/machine.h"
#include "harness/runs/branch_history.h"
#include "harness/screens/summary_table.h"
#include "harness/text/cause_finding.h"
#include "harness/text/effect_text.h"
#include "harness/text/json.h"
#include "harness/text/metric_direction.h"
#include "harness/text/plural.h"
#include "harness/text/printable_text.h"
#include "harness/text/progress.h"
#include "harness/text/rate.h"
#include "harness/text/text.h"
#include "harness/trend/scan.h"

namespace cli::backfill_verb {
namespace {

using namespace harness;
using screens::summary_json;

// Calls `visit` for each change that pairs with the previous point have confirmed.
void for_each_step(const Backfilled& filled, const auto& visit) {
  for (const ComparisonResult& step : filled.steps) {
    for (const Verdict& verdict : step.verdicts) {
      if (verdict.confirmed.value_or(false) && verdict.verdict != VerdictKind::same)
        visit(step, verdict, verdict.cause);
    }
  }
}

// Other programs read the list from the database, so a confirmed step doesn't wait for the next `trend`.
void open_regressions(const Backfilled& filled, Store& store) {
  std::vector<std::string> patterns;
  for_each_step(filled, [&](const ComparisonResult&, const Verdict& verdict, const auto&) {
    patterns.push_back("is:" + verdict.series.benchmark);
  });
  if (patterns.empty()) return;
  const std::string project = find_project(".");
  BranchHistory history(store, project, filled.newest);
  trend::ScanRequest request = trend::project_request(project);
  request.filter = Filter(patterns);
  trend::ScanResult scan = trend::scan_project(request, history, project);
  trend::store(scan, history);
}

// Returns a line such as `▲ slower  BM_Parse on node is 43 % slower since 4f2a1c9e01 "Copy tokens"`. The platform is
// only named if the benchmark was measured on several.
std::string step_line(const Backfilled& filled, const ComparisonResult& step, const Verdict& verdict) {
  const Series& series = verdict.series;
  const bool has_other_platform = std::ranges::any_of(step.verdicts, [&](const Verdict& other) {
    return other.series.benchmark == series.benchmark && other.series.lane != series.lane;
  });
  const auto commit = std::ranges::find(filled.commits, step.head.commit, [](const auto& c) { return c.commit.id; });
  return fmt::format("{}  {}{} {} since {}{}\n", in_words_of(series, verdict_word(shown_as(verdict))),
                     visible(name_with_metric(series)), has_other_platform ? " on " + visible(series.lane) : "",
                     effect_text(verdict), short_commit(step.head.commit),
                     commit == filled.commits.end() ? "" : " \"" + visible(commit->commit.subject) + "\"");
}

void print_text(const Backfilled& filled, bool is_timed) {
  std::vector<std::vector<std::string>> rows;
  std::size_t measured = 0;
  for (const BackfilledCommit& c : filled.commits) {
    measured += c.session != 0;
    rows.push_back({short_commit(c.commit.id), c.commit.date, c.session == 0 ? "-" : fmt::format("#{}", c.session),
                    c.commit.subject + (c.why.empty() ? "" : "  (" + c.why + ")")});
  }
  if (!rows.empty()) fmt::print("{}\n", table({{"commit"}, {"date"}, {"session", true}, {"subject"}}, rows));
  fmt::print("{} measured, {} skipped (measured before), {} failed\n",
             number_of(measured + !filled.start.empty(), "commit"), filled.known, rows.size() - measured);
  if (!filled.start.empty()) fmt::print("that includes {}, the start of the range\n", short_commit(filled.start));
  for_each_step(filled, [&](const ComparisonResult& step, const Verdict& verdict, std::optional<Cause> cause) {
    fmt::print("{}", step_line(filled, step, verdict));
    if (!cause) return;
    if (cause->commit && cause->commit->id == step.head.commit && cause->commit->count == 1) cause->commit.reset();
    fmt::print("    {}\n", visible(cause_text(*cause)));
  });
  if (filled.lacks_benchmark_files)
    fmt::print("to choose the files that old commits take from your checkout: --head-files PATH,PATH\n");
  // Counts are never the first metric of a benchmark.
  fmt::print("to see where the history changed: swarmperf trend{}\n", is_timed ? "" : " --all-metrics");
}

void print_json(const Backfilled& filled) {
  nlohmann::json out = json_head(this_machine());
  out["known"] = filled.known;
  out["results"] = nlohmann::json::array();
  for (const BackfilledCommit& c : filled.commits) {
    out["results"].push_back({{"commit", c.commit.id},
                              {"date", c.commit.date},
                              {"subject", c.commit.subject},
                              {"session", c.session == 0 ? nlohmann::json(nullptr) : nlohmann::json(c.session)},
                              {"why", c.why},
                              {"measured", summary_json(c.summaries)}});
  }
  out["steps"] = nlohmann::json::array();
  for_each_step(filled, [&](const ComparisonResult& step, const Verdict& verdict, const std::optional<Cause>& cause) {
    out["steps"].push_back({{"benchmark", verdict.series.benchmark},
                            {"lane", verdict.series.lane},
                            {"metric", shown_metric(verdict.series)},
                            {"commit_before", step.base.commit},
                            {"commit_after", step.head.commit},
                            {"change", change_value(verdict.change.value_or(0), verdict.series)},
                            {"cause", cause ? json_of(*cause) : nlohmann::json(nullptr)}});
  });
  out["exit"] = int(Exit::ok);
  fmt::print("{}", json_text(out));
}

// An interrupted call needs no option to go on: what it left is found in the store.
Backfilled filled_in(const BackfillRequest& request, Store& store, Progress& progress) {
  try {
    return Engine(store, progress).backfill(request);
  } catch (const Error& error) {
    if (!error.is_interrupt()) throw;
    throw Error(error.exit, std::string(error.what()) + "; run the same command again to continue");
  }
}

struct BackfillOptions {
  Common common;
  BackfillRequest request;
  std::vector<std::string> metrics = {"time"};
  std::size_t kept_builds = 0;
};

Exit backfill(BackfillOptions options) {
  options.request.metrics = parse_metrics(options.metrics, "--metrics: ");
  options.request.measuring = options.common.measuring();
  Progress progress(options.common.quiet);
  add_team_history(options.common);
  const auto store = open_store_for_writing(options.common);
  const Backfilled filled = filled_in(options.request, *store, progress);
  progress.clear();
  if (options.kept_builds > 0)
    prune_builds(repository_here(store->path()),
                 {.builds = options.kept_builds, .includes_own = true, .covers_all_checkouts = false});
  open_regressions(filled, *store);
  options.common.json ? print_json(filled) : print_text(filled, needs_launches(options.request.metrics));
  return Exit::ok;
}

VERB("backfill", "Measure earlier commits", [](App app) {
  auto options = std::make_shared<BackfillOptions>();
  app.add_option("range", options->request.range,
                 "the commits, such as v1.2..HEAD, whose first is compared with v1.2, or a single one")
      .required();
  app.add_option("--points", options->request.points, "measure only this many commits, evenly spaced (default: all)")
      .within(2, 1000000);
  app.add_option("--processes", options->request.launches,
                 "number of processes per benchmark (default: 6, or as many as --budget allows)")
      .within(1, 1000);
  app.add_option("--metrics", options->metrics,
                 "what to measure: time, instructions, allocations, memory, peak (default: time, and the gate's memory "
                 "and peak)")
      .list();
  app.add_option(
      "--configuration", options->request.configuration,
      "name of this way to build and run, which gets its own line (default: $SWARMPERF_CONFIGURATION, or the "
      "compiler flags and the interpreter)");
  app.add_flag("--all", options->request.all,
               "measure every commit in full (default: a benchmark isn't started for a commit that can't reach it)");
  app.add_option("--paths", options->request.paths,
                 "only commits that change these files: a pathspec of git; repeatable")
      .repeatable();
  app.add_option("--head-files", options->request.head_files,
                 "files or folders that every commit takes from your checkout (default: the benchmarks' files, for "
                 "commits without any)")
      .list();
  app.add_flag("--own-only", options->request.own_only, "leave out competitors and reference implementations");
  app.add_option("--keep-builds", options->kept_builds,
                 "afterwards, remove all but this many recently used builds of this checkout")
      .within(1, 1000);
  options->common.add_selection(app);
  options->common.add_measuring(app);
  options->common.add_store(app);
  options->common.add_output(app);
  return [options] { return backfill(*options); };
});

}  // namespace
}  // namespace cli::backfill_verb
