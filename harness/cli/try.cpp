// try: decides whether a change in an optimisation loop is worth keeping. Both people and agents use it.
#include <fmt/format.h>

#include <memory>
#include <nlohmann/json.hpp>

#include "harness/cli/shared_store.h"
#include "harness/cli/try_text.h"
#include "harness/cli/verb.h"
#include "harness/compare/comparison.h"
#include "harness/engine.h"
#include "harness/git/git.h"
#include "harness/pairing/shuffled_launcher.h"
#include "harness/process/machine/machine.h"
#include "harness/support/input_limits.h"
#include "harness/text/gain_text.h"
#include "harness/text/json.h"
#include "harness/text/progress.h"
#include "harness/text/text.h"

namespace cli {

std::string journal_path(const Common& common) {
  const std::string shared = shared_journal(common);
  return shared.empty() ? writable_store_path(common) : shared;
}

namespace try_verb {
namespace {

using namespace harness;

struct TryOptions {
  Common common;
  std::string words, least;
  bool apply = false, start_new_loop = false, allow_edits = false, trust_gain = false, total = false;
};

referee::IdeaOptions build_try_request(const TryOptions& options, const std::string& project) {
  referee::IdeaOptions try_request{.words = options.words,
                                   .measuring = options.common.measuring(),
                                   .project = project,
                                   .apply = options.apply,
                                   .start_new_loop = options.start_new_loop,
                                   .allow_edits = options.allow_edits,
                                   .trust_gain = options.trust_gain};
  read_config(project);  // reports errors anywhere in the file
  const std::string path = project + "/bench.toml";
  try_request.rules = parse_loop_rules(limited_file(path).value_or(""), path);
  if (!options.least.empty()) try_request.least = parse_share(options.least, "--least");
  return try_request;
}

// Dropping an idea deletes new files, and nothing can be measured without bench.toml.
void require_committed_config(const std::string& project) {
  const std::string state = git("status --porcelain -- bench.toml", project).output;
  if (!state.starts_with("??") && !state.starts_with("A")) return;
  throw Error(Exit::usage,
              "bench.toml isn't committed yet, and --apply removes new files if it drops an idea; commit it first: git "
              "add bench.toml && git commit -m 'Measure with swarmperf' bench.toml");
}

Exit exit_of(const referee::TryResult& result) {
  switch (result.idea.answer) {
    case Answer::kept:
      return Exit::ok;
    case Answer::undecided:
      return Exit::no_verdict;
    case Answer::broken:
      return result.broken_by;
    default:
      return Exit::regression;
  }
}

void print_remarks(const std::vector<std::string>& remarks, Progress& progress) {
  for (const std::string& remark : remarks) progress.remark("note: " + remark);
}

Exit print_total(const referee::TotalGain& total, bool json, Progress& progress) {
  nlohmann::json out = json_head(this_machine());
  out["start"] = total.start, out["best"] = total.best, out["results"] = nlohmann::json::array();
  std::string text;
  for (const Verdict& v : total.verdicts) {
    out["results"].push_back(json_of(v));
    if (const auto change = referee::relative_change(v.change, v)) {
      const RelativeChange estimate{*change, referee::relative_change(v.lo, v), referee::relative_change(v.hi, v)};
      text += fmt::format("total    {} {}\n", changed_name(v.series), change_in_words(estimate, v, "at the start"));
    }
  }
  out["remarks"] = total.remarks;
  if (!json) print_remarks(total.remarks, progress);
  fmt::print("{}", json ? json_text(out) : text);
  return Exit::ok;
}

Exit try_verb(const TryOptions& options) {
  const std::string project = find_project(".");
  if (project.empty())
    throw Error(Exit::usage,
                "no bench.toml was found here or in a parent folder, so there's nothing to measure; create one: "
                "swarmperf init");
  const referee::IdeaOptions try_request = build_try_request(options, project);
  if (try_request.apply) require_committed_config(project);
  const std::string path = journal_path(options.common);
  const auto store = open_sqlite(path, Access::write);
  const auto journal = open_journal(path);
  // Linked work trees share the journal in the main work tree, but other commands use a separate database in each work
  // tree.
  const bool is_shared_journal = path == referee::shared_folder(project) + "/swarmperf.db";
  referee::LoopRepository versions(project, is_shared_journal ? project + "/swarmperf.db" : path);
  Progress progress(options.common.quiet);
  ShuffledLauncher launcher;
  Engine engine(*store, progress, launcher);
  Tools tools{*store, launcher, progress};
  referee::Referee referee(
      [&](const Request& request, const StoppingRule* rule) {
        return rule == nullptr ? engine.compare(request) : build_and_compare(request, tools, {.rule = rule});
      },
      versions, *journal, progress);
  if (options.total) {
    const referee::TotalGain total = referee.total(try_request);
    progress.clear();
    return print_total(total, options.common.json, progress);
  }
  const referee::TryResult result = referee.answer(try_request);
  progress.clear();
  const bool is_first = result.tried == 1 && result.idea.answer != Answer::none;
  if (is_first && !result.has_checks)
    progress.say(
        "note: no tests ran; name them in a section [try] of bench.toml, as checks = [\"make test\"], commit it, and "
        "begin anew: swarmperf try --new");
  const Exit exit = exit_of(result);
  if (!options.common.json) {
    print_remarks(result.remarks, progress);
    fmt::print("{}", answer_text(result));
    return exit;
  }
  nlohmann::json out = json_head(this_machine());
  out.update(json_of(result.idea));
  out["exit"] = int(exit);
  out["tried"] = result.tried, out["kept"] = result.kept;
  out["also"] = nlohmann::json::array();
  std::vector<Verdict> others = result.other_changes;  // if another benchmark became slower, `verdict` refers to it
  others.insert(others.begin(), result.verdict);
  for (const Verdict& v : others) {
    if (v.series.benchmark == result.idea.benchmark) continue;
    const std::optional<double> change = referee::relative_change(v.change, v);
    out["also"].push_back(
        {{"benchmark", v.series.benchmark}, {"change", change ? nlohmann::json(*change) : nlohmann::json(nullptr)}});
  }
  out["moved"] = result.newer_best.empty() ? nlohmann::json(nullptr) : nlohmann::json(result.newer_best);
  out["merge"] = result.merge, out["pick"] = result.pick;
  out["remarks"] = result.remarks;
  fmt::print("{}", json_text(out));
  return exit;
}

VERB("try", "Say whether a change is worth keeping", [](App app) {
  auto options = std::make_shared<TryOptions>();
  app.add_option("--idea,-i", options->words, "what you tried, for the journal and the commit");
  app.add_flag("--apply", options->apply, "commit what is kept to your branch; otherwise restore the best version");
  app.add_option("--least", options->least, "the smallest gain worth keeping (default: 0.5%)");
  app.add_flag("--total", options->total, "try nothing, but measure the best version against the start");
  app.add_flag("--new", options->start_new_loop, "begin a new loop: the last commit is the best version so far");
  app.add_flag("--allow-edits", options->allow_edits, "let the idea change bench.toml, benchmarks and checks");
  app.add_flag("--trust-gain", options->trust_gain, "keep a gain that seems too good to be true");
  options->common.add_selection(app);
  options->common.add_measuring(app);
  options->common.add_store(app);
  options->common.add_output(app);
  return [options] { return try_verb(*options); };
});

}  // namespace
}  // namespace try_verb
}  // namespace cli
