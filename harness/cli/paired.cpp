#include "harness/cli/paired.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <set>

#include "harness/cli/shared_store.h"
#include "harness/compare/comparison.h"
#include "harness/config/config.h"
#include "harness/engine.h"
#include "harness/process/scripts/script_suite.h"
#include "harness/process/starting/typed_command.h"
#include "harness/screens/changed_files_text.h"
#include "harness/screens/verdict_screen.h"
#include "harness/screens/versions_screen.h"
#include "harness/text/json.h"
#include "harness/text/printable_text.h"
#include "harness/text/progress.h"

namespace cli {

using namespace harness;

constexpr std::string_view as_built = "as-built";  // of --layout

namespace {

// Returns the lines with which --explain describes the measurement as a whole.
std::string method_text(const ComparisonResult& compared) {
  std::int64_t pairs = 0;
  std::set<std::string> pairings;
  for (const Verdict& v : compared.verdicts) {
    if (v.pairing == Pairing::none) continue;
    pairs += v.pairs + v.fresh_pairs.value_or(0);
    pairings.insert(v.pairing == Pairing::twin ? "shared a core" : "took turns");
  }
  std::string text = fmt::format("seed        {}\n", compared.session.seed);
  if (pairs > 0) text += fmt::format("pairs       {} in all; both versions {}\n", pairs, fmt::join(pairings, " or "));
  if (const auto check = compared.session.conclusion.self_check; check != SelfCheck::none)
    text += fmt::format("self-check  {}\n", text_of(SelfCheck(check)));
  return text + "\n";
}

}  // namespace

void PairedOptions::add_sides(App app, const std::string& default_base) {
  const auto add = [&](const char* option, Source& side, Source::Kind named_as, const std::string& help) {
    const auto take = [this, &side, named_as](const std::string& text) {
      if (text.empty()) return;
      one_side_twice_ |= !side.text.empty() && side.kind != named_as;
      side = {named_as, text};
    };
    app.add_option_with(option, take, help);
  };
  using enum Source::Kind;
  add("--base", base, ref, "commit, branch or tag to compare with (default: " + default_base + ")");
  add("--head", head, ref, "commit, branch or tag to judge (default: your files as they are)");
  add("--base-build", base, build, "folder in which the old version is already built");
  add("--head-build", head, build, "folder in which the new version is already built");
  add("--base-suite", base, command, "benchmark command of the old version, such as './old_bench --fast'");
  add("--head-suite", head, command, "benchmark command of the new version");
  app.add_option("--head-files", head_files,
                 "for commits: files or folders that the old version takes from the new one, such as new benchmarks")
      .list();
  common.add_kind(app);
  app.add_option("--layout", layout,
                 "code layout of built commits: shuffled averages out layout effects (default for time); as-built "
                 "keeps your own flags")
      .one_of({"shuffled", std::string(as_built)});
}

void PairedOptions::add(App app) {
  add_sides(app);
  app.add_option("--tolerance", tolerance,
                 "changes shown to be smaller count as same (default: 5%, or bench.toml of the base commit)");
  app.add_option("--precision", precision,
                 "keep measuring until each interval is this narrow, such as 0.5% (at most 40 pairs)");
  app.add_option("--tags", tags,
                 "only benchmarks with one of these tags; '' for all (default: gate, or bench.toml of the base commit; "
                 "all if a suite has no tags)")
      .list();
  app.add_option("--metrics", metrics,
                 "time, instructions, allocations, memory (leaks, and a program's peak), peak (of a call), and "
                 "declared (a benchmark's own metrics) "
                 "(default: time, or "
                 "bench.toml of the base commit)")
      .list();
  app.add_option("--pairing", pairing,
                 "how both versions run: shared (on one core), lockstep (taking turns, batch by batch), alternate "
                 "(one after the other) (default: the best that each benchmark allows)")
      .one_of({"auto", "shared", "lockstep", "alternate"});
  app.add_flag("--all", all, "for commits: also measure benchmarks whose code did not change");
  app.add_flag("--explain", explain,
               "also print how each changed file was covered, the steps to each verdict, and all notes");
  app.add_flag("--no-cause", no_cause, "don't look for the function, line and commit that caused a slowdown");
  app.add_flag("--resume", resume, "continue the last interrupted comparison of these two versions");
  app.add_option("--cores", cores,
                 "maximum number of cores to use (default: all, or all but one if there are three or more)");
  common.add_selection(app);
  common.add_measuring(app);
  common.add_store(app);
  common.add_output(app);
}

void PairedOptions::add_files(App app) {
  app.add_option("--markdown", files.markdown, "write a comment for the pull request (Markdown) to this file");
  app.add_option("--annotations", files.annotations, "write GitHub annotations to this file");
  app.add_option("--junit", files.junit, "write JUnit XML to this file, one test case per benchmark");
  app.add_option("--sarif", files.sarif, "write SARIF to this file, with the source lines of causes and benchmarks");
  app.add_option("--summary", files.summary, "append a Markdown summary to this file, such as $GITHUB_STEP_SUMMARY");
}

// One side is both where two of its benchmarks are compared; without any it is the build that is here.
void PairedOptions::take_one_side() {
  if (!base.text.empty() && !head.text.empty())
    throw Error(Exit::usage, "--pair compares two benchmarks of one side: leave out the other side");
  if (!names_a_side()) base = {Source::Kind::build, find_project(".")};
  if (!names_a_side())
    throw Error(Exit::usage,
                "--pair needs a program to run, and no bench.toml was found here or in a parent folder; name one: "
                "--base-suite ./my_bench");
  (base.text.empty() ? base : head) = base.text.empty() ? head : base;
}

Request PairedOptions::request() const {
  if (!pair.empty() && (base.kind != head.kind || base.text != head.text || !names_a_side())) {
    PairedOptions both = *this;
    both.take_one_side();
    return both.request();
  }
  const bool names_both = !base.text.empty() && !head.text.empty();
  if (one_side_twice_ || (names_both && base.kind != head.kind)) {
    throw Error(Exit::usage,
                "both versions have to be of one kind: commits (--base, --head), build folders (--base-build, "
                "--head-build), or executables (--base-suite, --head-suite)");
  }
  // Only commits have defaults.
  const Source::Kind of_both = base.text.empty() ? head.kind : base.kind;
  if (of_both == Source::Kind::command && !names_both)
    throw Error(Exit::usage, "only one executable was given; --base-suite and --head-suite are both needed");
  if (of_both == Source::Kind::command && common.kind == text_of(SuiteKind::metric) && common.better.empty()) {
    const SuiteSpec suite{.command = command_arguments(base.text)};
    if (!may_report_figures(suite))
      throw Error(Exit::usage, "is a lower number better, or a higher one? Add --better less or --better more");
  }
  if (of_both == Source::Kind::build && !names_both)
    throw Error(Exit::usage, "only one build folder was given; --base-build and --head-build are both needed");
  if (!release.empty() && of_both != Source::Kind::ref)
    throw Error(Exit::usage, "--release works only if commits are compared (--base, --head)");
  if (!head_files.empty() && of_both != Source::Kind::ref)
    throw Error(Exit::usage, "--head-files works only if commits are compared (--base, --head)");
  if (!common.prepare.empty() && of_both != Source::Kind::command)
    throw Error(
        Exit::usage,
        "--prepare works only if commands are compared. For a suite of bench.toml, write prepare = \"COMMAND\" there");
  if (cores && *cores == 0) throw Error(Exit::usage, "--cores 0 measures nothing; give 1 or more");
  const auto share = [](const std::string& text, const char* option) {
    return text.empty() ? std::nullopt : std::optional(parse_share(text, option));
  };
  Request request{.base = base,
                  .head = head,
                  .kind = kind,
                  .measuring = common.measuring(),
                  .tolerance = share(tolerance, "--tolerance"),
                  .precision = share(precision, "--precision"),
                  .pairing = Word<Pairing>::find(pairing == "shared" ? "twin" : pairing),  // nothing for "auto"
                  .tags = tags,
                  .release = release,
                  .all = all,
                  .strict = strict,
                  .resume = resume,
                  .own_only = own_only,
                  .head_files = head_files,
                  .pair = pair,
                  .find_causes = !no_cause,
                  .fail_fast = fail_fast,
                  .fail_on = fail_on};
  request.measuring.cores = cores;
  if (!layout.empty()) request.layout = layout == as_built ? Layout::as_built : Layout::shuffled;
  if (!metrics.empty()) request.metrics = parse_metrics(metrics, "--metrics: ");
  return request;
}

Exit compare_versions(const std::vector<PairedOptions>& versions, const std::vector<std::string>& names) {
  std::vector<Request> requests;
  for (const PairedOptions& version : versions) {  // wrong input is told before anything is measured
    Request& request = requests.emplace_back(version.request());
    request.versions = versions.size();
    request.find_causes = false;  // The table of several versions has no place for them.
    if (request.measuring.time_limit_s) *request.measuring.time_limit_s /= double(versions.size());
  }
  const Common& common = versions[0].common;
  Progress progress(common.quiet);
  const auto store = open_store_for_writing(common);
  std::vector<ComparisonResult> compared;
  for (std::size_t i = 0; i < requests.size(); ++i) {
    progress.say(fmt::format("version  {} ({} of {})", visible(names[i]), i + 1, requests.size()));
    compared.push_back(Engine(*store, progress).compare(requests[i]));
  }
  progress.clear();
  fmt::print("{}",
             common.json ? screens::versions_as_json(compared, names) : screens::versions_as_text(compared, names));
  return screens::exit_of_versions(compared);
}

std::vector<Exit> compare_sides(const PairedOptions& options) {
  const Request request = options.request();
  Progress progress(options.common.quiet);
  if (options.explain) progress.log_steps();
  const auto store = open_store_for_writing(options.common);
  if (request.measuring.time_limit_s && request.base.kind == Source::Kind::ref) {
    progress.say(fmt::format("note: --budget {} limits the measuring; builds come on top", options.common.budget));
  }
  std::string interruption;
  const ComparisonResult compared = [&] {
    try {
      return Engine(*store, progress).compare(request);
    } catch (const InterruptedComparison& interrupted) {
      interruption = fmt::format("{}; to continue, run the same command with --resume", interrupted.what());
      progress.remark("swarmperf: " + interruption);
      return interrupted.result;
    }
  }();
  progress.clear();
  options.files.write(compared);
  if (options.explain && !options.common.json) {
    fmt::print("{}", method_text(compared));
    fmt::print("{}", screens::changed_files_text(compared.changed_files));
    for (const std::string& line : compared.steps) fmt::print("{}\n", visible(line));
    if (!compared.steps.empty()) fmt::print("\n");
    if (!compared.step_costs.empty()) fmt::print("{:18}{:>8}{:>11}\n", "step", "seconds", "processes");
    for (const StepCost& step : compared.step_costs)
      fmt::print("{:18}{:8.1f}{:11}\n", step.name, step.seconds, step.processes);
    if (!compared.step_costs.empty()) fmt::print("\n");
  }
  std::string output = options.common.json ? screens::as_json(compared) : screens::as_text(compared, options.explain);
  if (options.common.json && !interruption.empty()) {
    nlohmann::json with_error = nlohmann::json::parse(output);
    with_error["error"] = interruption;
    output = json_text(with_error);
  }
  fmt::print("{}", output);
  return screens::exits_of(compared);
}

}  // namespace cli
