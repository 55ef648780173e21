// bisect: which commit brought a change, asked of two refs or of a stored regression.
#include <fmt/format.h>

#include <algorithm>
#include <memory>

#include "harness/cli/shared_store.h"
#include "harness/cli/verb.h"
#include "harness/compare/regression_tracker.h"
#include "harness/config/config.h"
#include "harness/engine.h"
#include "harness/runs/branch_history.h"
#include "harness/screens/bisect_screen.h"
#include "harness/text/command_line.h"
#include "harness/text/metric_direction.h"
#include "harness/text/progress.h"
#include "harness/trend/scan.h"

namespace cli::bisect_verb {
namespace {

using namespace harness;

struct BisectOptions {
  Common common;
  BisectRequest request;
  std::string tolerance, metric = text_of(Metric::time);
  std::int64_t regression = 0;
};

void choose_metric(const std::string& name, BisectRequest& request) {
  request.metric = metric_named(name).value_or(Metric::declared);
  if (request.metric == Metric::declared) request.metric_name = name;
}

// Takes benchmark, lane and blame range from a stored regression.
void take_regression(BisectOptions& options, Store& store) {
  const std::string project = find_project(".");
  BranchHistory history(store, project, "");
  const std::vector<Regression> listed = trend::all_regressions(trend::update_regressions(history, project));
  const auto on_branch = std::ranges::find(listed, options.regression, &Regression::id);
  const Regression found = on_branch == listed.end() ? regression_of(store, options.regression) : *on_branch;
  if (found.commit_before.empty() || found.commit_after.empty()) {
    throw Error(Exit::usage, fmt::format("regression #{} has no known commit at {} of its range; name the commits "
                                         "yourself: swarmperf bisect BENCHMARK GOOD BAD",
                                         found.id, found.commit_before.empty() ? "the start" : "the end"));
  }
  const std::vector<StoredSeries> series = store.history().series();
  const auto its = std::find_if(series.begin(), series.end(),
                                [&](const StoredSeries& s) { return s.id == BranchHistory::stored_id(found.series); });
  if (its == series.end() || !(its->series.primary || its->series.judged || its->series.mode == Mode::insn) ||
      its->series.impl != own_impl) {
    throw Error(
        Exit::usage,
        fmt::format("regression #{} cannot be bisected: bisect works on the judged metrics of your own benchmarks",
                    found.id));
  }
  choose_metric(metric_argument(its->series), options.request);
  options.request.benchmark = its->series.benchmark;
  options.request.good = found.commit_before;
  options.request.bad = found.commit_after;
  if (options.common.lanes.empty()) options.common.lanes = {its->series.lane};
}

// Whoever looks at the regression should see the commit, however the search for it was started.
void remember(Store& store, const Bisected& found) {
  if (found.ends.verdict->verdict != VerdictKind::slower) return;
  const std::int64_t session = found.against_parent ? found.against_parent->session : found.ends.session;
  record_cause(store, found.ends.verdict->series, found.line[found.last], session, find_project("."));
}

void refuse_mistakes(const BisectOptions& o) {
  if (o.regression == 0 && o.request.benchmark.empty())
    throw Error(
        Exit::usage,
        "no benchmark was given: swarmperf bisect BENCHMARK GOOD [BAD]; or use an entry of swarmperf regressions: "
        "--regression ID");
  if (o.regression == 0 && o.request.good.empty())
    throw Error(Exit::usage, "no good commit was given; name one from before the change: " +
                                 command_line("swarmperf bisect", {o.request.benchmark}, "") + " GOOD [BAD]");
  if (o.regression != 0 && !o.request.benchmark.empty())
    throw Error(Exit::usage, "--regression already sets the benchmark and the commits; leave out the other arguments");
  const bool is_time = o.request.metric == Metric::time;
  if (o.regression != 0 && !is_time)
    throw Error(Exit::usage, "--regression already sets the metric; leave out --metric");
  if (!o.tolerance.empty() && (o.request.metric == Metric::instructions || o.request.metric == Metric::allocations))
    throw Error(Exit::usage,
                "--tolerance applies to time only; for instructions the threshold is 1 %, for allocations 0; leave out "
                "--tolerance");
}

Exit bisect(BisectOptions options) {
  choose_metric(options.metric, options.request);
  refuse_mistakes(options);
  if (!options.tolerance.empty()) options.request.tolerance = parse_share(options.tolerance, "--tolerance");
  options.common.measuring();  // refuses mistakes before the store is opened
  Progress progress(options.common.quiet);
  if (options.regression != 0) add_team_history(options.common);
  const auto store = open_store_for_writing(options.common);
  if (options.regression != 0) take_regression(options, *store);
  options.request.measuring = options.common.measuring();
  const Bisected found = Engine(*store, progress).bisect(options.request);
  if (found.exit == Exit::ok) remember(*store, found);
  progress.clear();
  fmt::print("{}", options.common.json ? screens::as_json(found) : screens::as_text(found));
  return found.exit;
}

VERB("bisect", "Find the commit that made it slower", [](App app) {
  auto options = std::make_shared<BisectOptions>();
  app.add_option("benchmark", options->request.benchmark, "full name of the benchmark, as in swarmperf list");
  app.add_option("good", options->request.good, "a commit, branch or tag from before the change");
  app.add_option("bad", options->request.bad, "a commit, branch or tag from after the change (default: HEAD)");
  app.add_option("--regression", options->regression,
                 "use the benchmark and commits of this entry of swarmperf regressions");
  app.add_option(
      "--tolerance", options->tolerance,
      "smallest difference between good and bad that counts (default: 5%, or bench.toml of the good commit)");
  app.add_option(
      "--metric", options->metric,
      "what changed: time, instructions, allocations, memory, peak, or the metric that a row names (default: time)");
  app.add_option("--head-files", options->request.head_files,
                 "files or folders that every commit takes from your checkout, such as a new benchmark")
      .list();
  app.add_flag("--resume", options->request.resume,
               "continue an interrupted bisect; steps that are stored are not measured again");
  app.add_option("--platforms", options->common.lanes,
                 "platform to run on, such as native/avx2 (default: the fastest that this machine supports)")
      .list();
  options->common.add_measuring(app);
  options->common.add_store(app);
  options->common.add_output(app);
  return [options] { return bisect(*options); };
});

}  // namespace
}  // namespace cli::bisect_verb
