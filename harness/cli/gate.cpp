// gate: ab with a verdict that fails a pull request; with --shard and --join, one gate on several machines.
#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <nlohmann/json.hpp>
#include <sstream>

#include "harness/cli/ci_job.h"
#include "harness/cli/error_flags.h"
#include "harness/cli/paired.h"
#include "harness/cli/shared_store.h"
#include "harness/compare/conclusion.h"
#include "harness/compare/shards.h"
#include "harness/config/config.h"
#include "harness/git/commits.h"
#include "harness/screens/verdict_screen.h"
#include "harness/text/headline.h"
#include "harness/text/json.h"
#include "harness/text/plural.h"
#include "harness/text/printable_text.h"
#include "harness/text/progress.h"

namespace cli::gate_verb {
namespace {

using namespace harness;

struct Parts {
  std::string shard;  // "2/5"
  bool join = false;
};

FailOn parse_fail_on(const std::string& text) {
  std::vector<std::string> verdicts;
  std::istringstream words(text);
  for (std::string word; std::getline(words >> std::ws, word, ',');) verdicts.push_back(word);
  if (const std::string wrong = unknown_verdict(verdicts); !wrong.empty())
    throw Error(Exit::usage, "--fail-on: " + wrong);
  return {verdicts.begin(), verdicts.end()};
}

// Succeeds whatever the part shows: that is judged by the other.
Exit measure_part(const PairedOptions& options, const Parts& parts) {
  const Shard shard = [&] {
    try {
      return parse_shard(parts.shard);
    } catch (const Error& error) {
      throw Error(error.exit, std::string("--shard ") + error.what());
    }
  }();
  if (options.resume) throw Error(Exit::usage, "--shard always measures its whole part again; leave out --resume");
  const Request request = options.request();
  Progress progress(options.common.quiet);
  const auto store = open_store_for_writing(options.common);
  const ComparisonResult compared = measure_shard(request, shard, *store, progress);
  progress.clear();
  const auto is_ours = [](const Verdict& v) { return v.verdict != VerdictKind::missing; };
  const auto ours = std::count_if(compared.verdicts.begin(), compared.verdicts.end(), is_ours);
  if (options.common.json) {
    fmt::print("{}", json_text({{"schema", 1},
                                {"shard", shard.number},
                                {"shards", shard.of},
                                {"benchmarks", ours},
                                {"session", compared.session.uuid}}));
  } else {
    fmt::print("part {} of {}: {} of {} measured\n\nWhen all parts are there, judge them: swarmperf gate --join\n",
               shard.number, shard.of, ours,
               number_of(compared.verdicts.size(),
                         harness::has_several_results_per_benchmark(compared.verdicts) ? "result" : "benchmark"));
  }
  return Exit::ok;
}

Exit join_parts(const PairedOptions& options, const Parts& parts) {
  if (!parts.shard.empty()) throw Error(Exit::usage, "--join judges all parts: leave out --shard");
  if (!options.release.empty())
    throw Error(Exit::usage, "--join judges what the parts have measured: give --release to gate --shard");
  std::string commit;
  if (!options.head.text.empty() || !find_project(".").empty()) {
    const Named named = named_commit(".", options.head.text.empty() ? "HEAD" : options.head.text);
    if (named.id.empty() && !options.head.text.empty())
      throw Error(Exit::usage, fmt::format("--head: there is no commit '{}'", options.head.text));
    commit = named.id;
  }
  const auto store = open_store_for_writing(options.common);
  const ComparisonResult compared = [&] {
    try {
      return join_shards(*store, commit, options.strict, options.fail_on);
    } catch (const Error& error) {
      if (error.exit != Exit::incomparable) throw;
      throw Error(error.exit, error.what() + std::string("; measure the first of two: swarmperf gate --shard 1/2"));
    }
  }();
  options.files.write(compared);
  fmt::print("{}", options.common.json ? screens::as_json(compared) : screens::as_text(compared, options.explain));
  return screens::exits_of(compared).front();
}

// A gate that fails to compare anything still writes its files, and ends with a headline. Returns false if the caller
// has to report the error, as JSON.
bool report_error(const PairedOptions& options, const Error& error) {
  std::string message = with_flag(error);
  options.files.write({error.exit, message});
  if (options.common.json) return false;
  const std::string why = reason_after_error(result_of(error.exit), message);
  if (error.is_interrupt()) message += "; to continue, run the same command with --resume";
  std::fputs(fmt::format("swarmperf: {}\n", visible_lines(message)).c_str(), stderr);
  const bool is_failure = error.exit == Exit::benchmark || error.exit == Exit::incomparable;
  fmt::print("{}  {}\n", is_failure ? "FAIL" : "NO VERDICT", why);
  return true;
}

Exit judge(PairedOptions& options, const Parts& parts, bool is_ci_job) {
  try {
    if (is_ci_job) choose_ci_versions(options, !parts.join);
    if (parts.join) return join_parts(options, parts);
    if (!parts.shard.empty()) return measure_part(options, parts);
    return compare_sides(options).front();
  } catch (const Error& error) {
    if (!report_error(options, error)) throw;
    return error.exit;
  } catch (const std::bad_alloc&) {
    throw;  // The files already say that the gate didn't finish.
  } catch (const std::exception& error) {
    if (std::ferror(stdout) != 0 || !report_error(options, {Exit::internal, internal_error_text(error)})) throw;
    return Exit::internal;
  }
}

Exit run_gate(PairedOptions& options, const Parts& parts, const std::string& ci_folder) {
  const bool keeps_results = !ci_folder.empty() && parts.shard.empty();  // Only --join has a verdict of all shards.
  if (keeps_results) choose_ci_files(ci_folder, options);
  options.files.prepare();
  const Exit exit = judge(options, parts, !ci_folder.empty());
  if (!keeps_results) return exit;
  print_ci_annotations(options);
  if (exit != Exit::usage && exit != Exit::store) write_ci_report(ci_folder, options.common);  // These have no session.
  return exit;
}

VERB("gate", "Fail if your change is slower (for CI)", [](App app) {
  auto options = std::make_shared<PairedOptions>();
  options->kind = SessionKind::gate;
  options->own_only = true;
  options->add(app);
  options->add_files(app);
  app.add_option("--release", options->release,
                 "also compare with a release: a tag, or a pattern such as 'v*' for the newest; finds small slowdowns "
                 "that add up");
  app.add_option_with(
      "--fail-on", [options](const std::string& text) { options->fail_on = parse_fail_on(text); },
      "verdicts that fail the gate, such as slower,failed; '' only reports (default: bench.toml of the base commit, or "
      "also missing, incomparable and unsure)");
  app.add_flag("--strict", options->strict, "exit with 3 if any benchmark is unsure");
  app.add_flag("--fail-fast", options->fail_fast, "stop at the first confirmed slowdown, and only look for its cause");
  auto parts = std::make_shared<Parts>();
  app.add_option("--shard", parts->shard,
                 "measure only this part of the benchmarks, such as 2/5, while other machines measure the others");
  app.add_flag("--join", parts->join, "judge what the machines with --shard have measured; measures nothing");
  auto ci_folder = std::make_shared<std::string>();
  app.add_option("--ci", *ci_folder,
                 "for a CI job: fetch the commit where the change left its target branch, compare with that, and write "
                 "the comment, the report and all other files to this folder");
  return [options, parts, ci_folder] { return run_gate(*options, *parts, *ci_folder); };
});

}  // namespace
}  // namespace cli::gate_verb
