// validate: the harness judged by itself. Tables of false alarms, power and coverage that anyone can regenerate.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <fstream>
#include <memory>
#include <nlohmann/json.hpp>

#include "harness/cli/verb.h"
#include "harness/process/machine/machine.h"
#include "harness/text/file_writer.h"
#include "harness/text/json.h"
#include "harness/text/progress.h"
#include "harness/validate/false_alarms.h"
#include "harness/validate/measured/real.h"
#include "harness/validate/peers.h"
#include "harness/validate/render.h"
#include "harness/validate/simulated_nights.h"

namespace cli::validate_verb {
namespace {

using harness::TargetStatus;
using nlohmann::json;
using validate::Share;

struct ValidateOptions {
  bool statistics = false, json = false, quiet = false;
  validate::StudySize size;
  std::string markdown;
  bool real = false, loops = false, false_alarms = false;
  validate::NightSize nights;
  study::RealStudy study;
};

json share(const Share& s) {
  const validate::Range range = validate::wilson(s);
  return {{"share", s.value()}, {"hits", s.hits}, {"of", s.of}, {"lo", range.lo}, {"hi", range.hi}};
}

json as_json(const validate::Study& study, const std::vector<validate::Check>& checks) {
  json out = {{"schema", 1},
              {"tool", {{"name", "swarmperf"}, {"version", SWARMPERF_VERSION}}},
              {"seed", study.size.seed},
              {"sessions", study.size.sessions},
              {"tolerance", validate::tolerance}};
  for (const auto& c : checks) {
    out["checks"].push_back({{"what", c.what}, {"target", c.target}, {"found", c.found}, {"result", c.result}});
  }
  for (const auto& c : study.power) {
    out["power"].push_back({{"noise", c.kind},
                            {"spread", c.spread},
                            {"change", c.change},
                            {"suspect", share(c.suspect)},
                            {"slower", share(c.slower)},
                            {"slower_by_16", share(c.slower_by_16)},
                            {"faster", share(c.faster)},
                            {"same", share(c.same)},
                            {"unsure", share(c.unsure)},
                            {"covered", share(c.covered)},
                            {"median_pairs", c.median_pairs},
                            {"mean_error_points", c.mean_error},
                            {"mean_absolute_error_points", c.mean_absolute_error}});
  }
  for (const auto& r : study.sessions) {
    out["sessions_of_50"].push_back({{"noise", r.kind},
                                     {"hard", r.hard},
                                     {"time_limit_s", r.is_limited ? json(validate::short_limit_s) : json(nullptr)},
                                     {"with_suspect", share(r.with_suspect)},
                                     {"with_slower", share(r.with_slower)},
                                     {"with_faster", share(r.with_faster)},
                                     {"benchmarks_suspect", share(r.benchmarks_suspect)},
                                     {"benchmarks_same", share(r.benchmarks_same)},
                                     {"pairs_per_benchmark", r.pairs_per_benchmark},
                                     {"planted_alone", share(r.planted_alone)}});
  }
  for (const auto& r : study.coverage) {
    json row = {{"noise", r.kind}, {"continuous", r.continuous}};
    for (std::size_t i = 0; i < r.covered.size(); ++i) {
      row["covered"][std::to_string(validate::coverage_pairs[i])] = share(r.covered[i]);
    }
    out["coverage"].push_back(row);
  }
  for (const auto& r : study.peers) {
    json row = {{"noise", r.kind},           {"interleaved", r.interleaved},
                {"change", r.change},        {"swarmperf", share(r.slower)},
                {"unsure", share(r.unsure)}, {"median_pairs", r.median_pairs}};
    for (std::size_t i = 0; i < r.peers.size(); ++i) row[std::string(validate::peers()[i].name)] = share(r.peers[i]);
    out["peers"].push_back(row);
  }
  out["judging_s"] = study.judging_s;
  return out;
}

void check_writable(const std::string& path) {
  if (!std::ofstream(path, std::ios::app)) {
    throw Error(Exit::usage, fmt::format("cannot write {}; choose another file for --markdown", path));
  }
}

Exit count_false_alarms(const ValidateOptions& options) {
  if (!options.markdown.empty()) throw Error(Exit::usage, "--false-alarms prints one number; leave out --markdown");
  Share alarms;
  for (const validate::SessionRow& row : validate::unchanged_session_table(options.size)) alarms += row.with_slower;
  if (options.json) {
    fmt::print("{}",
               harness::json_text(json{{"schema", 1}, {"seed", options.size.seed}, {"with_slower", share(alarms)}}));
  } else {
    fmt::print("{} of {} simulated sessions called an unchanged benchmark slower\n", alarms.hits, alarms.of);
  }
  return Exit::ok;
}

Exit validate_statistics(const ValidateOptions& options) {
  if (!options.markdown.empty()) check_writable(options.markdown);  // before a minute of work, not after it
  harness::Progress progress(options.quiet);
  progress.say(fmt::format("simulate  {} sessions of {} benchmarks per kind of noise; seed {}", options.size.sessions,
                           validate::session_benchmarks, options.size.seed));
  const auto study =
      validate::run_study(options.size, [&](const std::string& next) { progress.say("table  " + next); });
  progress.clear();
  const auto checks = validate::checks_of(study);
  const std::string text = validate::as_markdown(
      study, checks,
      fmt::format("swarmperf validate --statistics --sessions {} --seed {}{}", options.size.sessions, options.size.seed,
                  options.size.cores == 1 ? "" : fmt::format(" --cores {}", options.size.cores)));
  if (!options.markdown.empty()) harness::write_file(options.markdown, text);
  if (options.json) {
    fmt::print("{}", harness::json_text(as_json(study, checks)));
  } else if (options.markdown.empty()) {
    fmt::print("{}", text);
  } else {
    fmt::print("{}", validate::checks_text(checks));
  }
  const auto with = [&](harness::TargetStatus result) {
    return std::count_if(checks.begin(), checks.end(), [&](const auto& c) { return c.result == result; });
  };
  progress.say(fmt::format("targets  {} met, {} unsure, {} missed", with(TargetStatus::met), with(TargetStatus::unsure),
                           with(TargetStatus::missed)));
  return with(TargetStatus::missed) > 0 ? Exit::regression : Exit::ok;
}

Exit validate_loops(const ValidateOptions& options) {
  harness::Progress progress(options.quiet);
  progress.say(fmt::format("simulate  {} nights of {} ideas on each machine; seed {}", options.nights.nights,
                           options.nights.ideas, options.nights.seed));
  const auto rows = validate::night_table(options.nights);
  progress.clear();
  const auto checks = validate::checks_of(rows);
  const std::string text = validate::nights_text(rows, checks);
  if (!options.markdown.empty()) harness::write_file(options.markdown, text);
  fmt::print("{}", text);
  const bool missed =
      std::any_of(checks.begin(), checks.end(), [](const auto& check) { return check.result == TargetStatus::missed; });
  return missed ? Exit::regression : Exit::ok;
}

Exit validate_real(const ValidateOptions& options) {
  harness::Progress progress(options.quiet);
  const study::Results results = study::run_real(options.study, progress);
  progress.clear();
  const auto checks = study::checks_of(results);
  const std::string command =
      fmt::format("swarmperf validate --real --parts {} --pairs {} --sessions {} --seed {}",
                  fmt::join(options.study.parts, ","), options.study.pairs, options.study.sessions, options.study.seed);
  const std::string page = study::as_markdown(results, checks, command, harness::this_machine().machine_class);
  if (options.markdown.empty()) {
    fmt::print("{}", page);
  } else {
    harness::write_file(options.markdown, page);
    fmt::print("{}", validate::checks_text(checks));
  }
  const bool missed = std::any_of(checks.begin(), checks.end(),
                                  [](const auto& c) { return c.result == harness::TargetStatus::missed; });
  return missed ? Exit::regression : Exit::ok;
}

VERB("validate", "Test how often verdicts are wrong", [](App app) {
  auto options = std::make_shared<ValidateOptions>();
  app.add_flag("--statistics", options->statistics,
               "test the rule on simulated measurements, and the rules of other tools");
  app.add_flag("--false-alarms", options->false_alarms,
               "with --statistics: only count the unchanged sessions in which a benchmark is called slower");
  app.add_flag("--real", options->real, "test it on real code on this machine, with injected slowdowns");
  app.add_flag("--loops", options->loops, "test the rule of swarmperf try on simulated nights of 200 ideas");
  app.add_option("--nights", options->nights.nights, "with --loops: nights on each machine (default: 20)")
      .within(1, 100000);
  app.add_option("--sessions", options->size.sessions,
                 "sessions per kind of noise (default: 50, takes seconds; the published tables use 1500); with --real: "
                 "per injected slowdown (default: 3)")
      .within(1, 100000);
  app.add_option("--cores", options->size.cores,
                 "with --statistics: cores that measure at once in the simulated sessions (default: 1)")
      .within(1, 64);
  app.add_option("--parts", options->study.parts, "with --real: run only these parts (default: all)")
      .list()
      .one_of({"spread", "floor", "ratio", "planted", "overhead"});
  app.add_option("--suite", options->study.suite, "with --real: benchmark executable to compare with itself");
  app.add_option("--pairs", options->study.pairs, "with --real: pairs per benchmark and pairing (default: 16)")
      .within(4, 1000);
  app.add_option("--seed", options->size.seed, "seed for all random choices (default: 1)");
  app.add_option("--markdown", options->markdown,
                 "write all tables to this file (Markdown), and print only the summary");
  app.add_flag("--json", options->json, "print one JSON object");
  app.add_flag("-q,--quiet", options->quiet, "print no progress");
  return [options, app] {
    if (int(options->statistics) + int(options->real) + int(options->loops) != 1) {
      throw Error(Exit::usage,
                  "say what to validate: --statistics (simulated), --loops (simulated), or --real (on this machine)");
    }
    if (options->false_alarms && !options->statistics) throw Error(Exit::usage, "--false-alarms needs --statistics");
    if (options->false_alarms) return count_false_alarms(*options);
    if (options->loops) {
      if (options->json) throw Error(Exit::usage, "--json works with --statistics only; --loops writes Markdown");
      if (!options->markdown.empty()) check_writable(options->markdown);
      options->nights.seed = options->size.seed;
      return validate_loops(*options);
    }
    if (!options->real) return validate_statistics(*options);
    if (options->json) throw Error(Exit::usage, "--json works with --statistics only; --real writes Markdown");
    if (!options->markdown.empty()) check_writable(options->markdown);
    if (app.is_given("--sessions")) options->study.sessions = options->size.sessions;
    options->study.seed = options->size.seed;
    return validate_real(*options);
  };
});

}  // namespace
}  // namespace cli::validate_verb
