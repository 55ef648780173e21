// run: measures this build alone and stores it. Absolute figures come from here; whether something changed is a
// question for ab and gate.
#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <memory>
#include <nlohmann/json.hpp>

#include "harness/cli/cached_database.h"
#include "harness/cli/shared_store.h"
#include "harness/cli/verb.h"
#include "harness/config/config.h"
#include "harness/engine.h"
#include "harness/process/starting/shell.h"
#include "harness/screens/run_screen.h"
#include "harness/screens/summary_table.h"
#include "harness/text/json.h"
#include "harness/text/progress.h"

namespace cli::run_verb {
namespace {

using namespace harness;
using namespace screens;

struct RunOptions {
  Common common;
  RunRequest request;
  std::vector<std::string> metrics = {"time"};
  bool all = false;
  std::string command;
};

// `run` treats a file as a benchmark executable, and times a command line as a whole, just like `ab`.
void take_command(RunOptions& options) {
  const std::string& command = options.command;
  if (command.empty()) return;
  if (!options.request.suite.empty())
    throw Error(Exit::usage, fmt::format("'{}' and --suite both name what to measure; leave out one of them", command));
  std::error_code too_long;
  const bool is_file = std::filesystem::is_regular_file(command, too_long);
  options.request.suite = is_file && command.find(' ') != std::string::npos ? harness::quoted(command) : command;
  const bool has_no_kind = options.common.kind == text_of(SuiteKind::benchmark);
  if (has_no_kind && !is_file && command.find(' ') == std::string::npos) {
    throw Error(Exit::usage, fmt::format("{0} is neither a file nor a command with arguments. To select a benchmark: "
                                         "--filter {0}; a suite: --suite {0}; to time a program, add --kind command",
                                         command));
  }
  if (has_no_kind && !is_file && command.find(" --benchmark_") == std::string::npos)
    options.common.kind = text_of(SuiteKind::command);
  prefer_cached_database(options.common);
}

bool is_failure(const BenchmarkFailure& f) { return !f.skipped; }

// A suite may skip what this machine cannot run, as for gate; a run of nothing else has measured nothing.
Exit exit_of(const RunResult& result) {
  const bool fails = std::any_of(result.failures.begin(), result.failures.end(), is_failure);
  const bool is_empty = !result.failures.empty() && result.summaries.empty();
  return fails || is_empty ? Exit::benchmark : Exit::ok;
}

// Results are worth more than what they are held against: a mistake in a target costs nobody his run.
RunContext held_against(const RunResult& ran, const RunRequest& request, Store& store) {
  try {
    RunContext context = context_of(ran.session, store, find_project("."));
    const bool is_whole = request.suite.empty() && request.measuring.filter.patterns().empty();
    if (context.card && is_whole && !context.card->scores.empty()) store.history().add(*context.card);
    return context;
  } catch (const Error& error) {
    if (error.is_interrupt()) throw;
    fmt::print(stderr, "note: {}\n", error.what());
    return {};
  }
}

void print_json(const RunResult& result, const RunContext& context) {
  nlohmann::json out = json_head(result.session.machine);
  out["session"] = {{"id", result.session.id}, {"uuid", result.session.uuid}, {"seed", result.session.seed}};
  out["results"] = summary_json(result.summaries);
  out["failures"] = nlohmann::json::array();
  for (const BenchmarkFailure& f : result.failures) {
    out["failures"].push_back(
        {{"benchmark", f.benchmark}, {"impl", f.impl}, {"lane", f.lane}, {"why", f.why}, {"skipped", f.skipped}});
  }
  out["findings"] = nlohmann::json::array();
  for (const Finding& f : result.findings) out["findings"].push_back(json_of(f));
  out.update(json_of(context));
  out["exit"] = int(exit_of(result));
  fmt::print("{}", json_text(out));
}

Exit run_verb(RunOptions options) {
  take_command(options);
  RunRequest& request = options.request;
  request.metrics = parse_metrics(options.metrics, "--metrics: ");
  if (request.gaps && options.metrics != std::vector<std::string>{"time"})
    throw Error(Exit::usage, "--gaps measures time only; leave out --metrics");
  request.measuring = options.common.measuring();
  const bool selects_otherwise = request.gaps || !request.suite.empty() || request.launches > 0 ||
                                 !request.measuring.lanes.empty() ||
                                 options.metrics != std::vector<std::string>{"time"};
  if (request.is_for_targets && selects_otherwise)
    throw Error(
        Exit::usage,
        "--targets chooses what to measure, and how often; leave out --suite, --platforms, --processes, --metrics and "
        "--gaps");
  Progress progress(options.common.quiet);
  const auto store = open_store_for_writing(options.common);
  const RunResult ran = Engine(*store, progress).run(request);
  progress.clear();
  const RunContext context = held_against(ran, request, *store);
  options.common.json ? print_json(ran, context) : fmt::print("{}", run_text(ran, context, options.all));
  return exit_of(ran);
}

VERB("run", "Measure your last build and store the result", [](App app) {
  auto options = std::make_shared<RunOptions>();
  app.add_option("COMMAND", options->command, "a command to time, such as 'sleep 1', or a benchmark executable");
  app.add_option("--suite", options->request.suite,
                 "a suite of bench.toml, or any benchmark command (default: all suites)");
  options->common.add_kind(app);
  app.add_option("--processes", options->request.launches,
                 "number of processes per benchmark (default: 2 to 6, or as many as --budget allows)")
      .within(1, 1000);
  app.add_option("--metrics", options->metrics,
                 "what to measure: time, instructions, allocations, memory (default: time)")
      .list();
  app.add_flag("--targets", options->request.is_for_targets,
               "only what targets and the report's charts use, and each target only until it is decided");
  app.add_flag("--gaps", options->request.gaps,
               "only benchmarks whose target (swarmperf targets) is not measured yet or unsure");
  app.add_option("--keep-build", options->request.kept_build,
                 "keep the build in this folder, and compare changed benchmarks with the one kept before, in pairs");
  app.add_flag("--all", options->all, "print every value, however many there are");
  options->common.add_selection(app);
  options->common.add_measuring(app);
  options->common.add_store(app);
  options->common.add_output(app);
  return [options] { return run_verb(*options); };
});

}  // namespace
}  // namespace cli::run_verb
