// The options that several verbs share, and what they resolve to.
#include <cstdlib>
#include <filesystem>

#include "harness/cli/cached_database.h"
#include "harness/cli/installation.h"
#include "harness/cli/shared_store.h"
#include "harness/cli/verb.h"
#include "harness/config/config.h"
#include "harness/config/number_pattern.h"
#include "harness/config/server_settings.h"
#include "harness/optimise/loop_repository.h"
#include "harness/process/scripts/printed_numbers.h"
#include "harness/process/starting/typed_command.h"
#include "harness/store/shared/address.h"
#include "harness/support/secrets.h"

namespace cli {

void Common::add_store(App app) {
  app.add_option(
      "--db", db,
      "database file, or postgresql://USER@HOST/DATABASE for a team's (default: $SWARMPERF_DB, or swarmperf.db "
      "next to bench.toml)");
}

void Common::add_repository(App app) {
  app.add_option_with(
      "--repository",
      // A link to a commit adds "/commit/", so a slash at the end would be one too many.
      [this](const std::string& address) {
        repository = harness::masked(address.substr(0, address.find_last_not_of('/') + 1));
      },
      "web address of the repository, to link its commits (default: that of origin)");
}

void Common::add_output(App app) {
  app.add_flag("--json", json, "print one JSON object instead of a table");
  app.add_flag("--quiet,-q", quiet, "print no progress");
}

void Common::add_selection(App app) {
  app.add_option(
         "--filter,-f", filter,
         "only benchmarks that match: part of a name, a glob, re:REGEX or is:NAME; !PATTERN excludes; repeatable")
      .repeatable();
  app.add_option(
         "--platforms", lanes,
         "platforms to run on, if a suite has several, such as native/avx2 or 'node/*' for JavaScript and WebAssembly "
         "(default: the fastest of each suite)")
      .list();
}

void Common::add_measuring(App app) {
  app.add_option("--budget", budget, "time limit for measuring, such as 90s or 5m; builds come on top");
  app.add_option("--timeout", limit,
                 "kill a benchmark process after this long, such as 3m (default: 60s, or as in bench.toml)");
  app.add_option("--seed", seed, "seed for all random choices (default: random; it is stored)");
}

void Common::add_kind(App app) {
  constexpr auto kinds = words_of(harness::SuiteKind{});
  app.add_option("--kind", kind,
                 "how to measure the commands that you give: command times the whole program, and metric reads numbers "
                 "that it prints (default: command for an argument such as 'sleep 1', otherwise a Google Benchmark "
                 "executable)")
      .one_of({kinds.begin(), kinds.end()});
  app.add_option(
         "--better", better,
         "with --kind metric, which numbers are better: less or more; if there are several: loss=less,speed=more")
      .list();
  app.add_option("--prepare", prepare,
                 "shell command that runs before each process of the commands that you give, untimed, such as 'rm -rf "
                 "out'; the processes then run one after the other");
  app.add_option("--load", load,
                 "with --kind server, a command that sends a fixed number of requests, such as 'hey -n 200 "
                 "http://127.0.0.1:{port}/'");
  app.add_option("--ready", ready,
                 "with --kind server, a command that succeeds once the server is ready (default: its port is open)");
  app.add_option("--pattern", pattern,
                 "with --kind server, a regular expression that finds the number of requests in the load's output");
  app.add_option("--warm-up", warm_up,
                 "with --kind server, load each server at least this long before measuring it, such as 10s");
}

harness::MeasurementOptions Common::measuring() const {
  warn_if_installation_is_incomplete();
  if (!better.empty() && kind != harness::text_of(harness::SuiteKind::metric))
    throw harness::Error(harness::Exit::usage,
                         "--better needs --kind metric. For a suite of bench.toml, write better = \"less\" or "
                         "better = \"more\" there");
  const bool is_server = kind == harness::text_of(harness::SuiteKind::server);
  if (!is_server && !(load + ready + pattern + warm_up).empty())
    throw harness::Error(harness::Exit::usage,
                         "--load, --ready, --pattern and --warm-up need --kind server. For a suite of bench.toml, "
                         "write them there");
  const std::string load_line = harness::with_separate_semicolons(load),
                    ready_line = harness::with_separate_semicolons(ready);
  const std::vector<std::string> load_command = harness::command_arguments(load_line);
  if (is_server && load_command.empty())
    throw harness::Error(
        harness::Exit::usage,
        "a server needs a command that sends it requests: --load 'hey -n 200 http://127.0.0.1:{port}/'");
  if (const std::string problem = harness::pattern_problem(pattern, harness::request_pattern_example); !problem.empty())
    throw harness::Error(harness::Exit::usage, "--pattern " + problem);
  const auto seconds = [](const std::string& text, const char* option) {
    return text.empty() ? std::nullopt : std::optional(harness::parse_seconds(text, option));
  };
  return {.filter = harness::Filter(filter),
          .lanes = lanes,
          .time_limit_s = seconds(budget, "--budget"),
          .launch_limit_s = seconds(limit, "--timeout"),
          .seed = seed,
          .suite_kind = harness::Word<harness::SuiteKind>(kind),
          .numbers = {.all = harness::parse_number_directions(better)},
          .prepare = prepare,
          .server = {.loads = {{.command = load_command}},
                     .ready = harness::command_arguments(ready_line),
                     .pattern = pattern,
                     .warm_up_s = seconds(warm_up, "--warm-up").value_or(0),
                     .command_warning = std::max(harness::shell_syntax_warning(load_line),
                                                 harness::shell_syntax_warning(ready_line))}};
}

namespace {

// An address is taken out of the environment: what is built and measured needs no password.
const std::string& from_environment() {
  static const std::string found = [] {
    const char* path = std::getenv("SWARMPERF_DB");
    std::string text = path == nullptr ? "" : path;
    if (harness::is_shared(text)) unsetenv("SWARMPERF_DB");
    return text;
  }();
  return found;
}

}  // namespace

bool names_database_in_environment() { return !from_environment().empty(); }

std::string store_name(const Common& common) {
  const std::string& inherited = from_environment();  // Benchmarks mustn't get it, even if --db overrules it.
  const std::string& named = common.db.empty() ? inherited : common.db;
  harness::reject_mistyped_address(named);
  if (!named.empty()) return named;
  const std::string project = harness::find_project(".");
  if (!project.empty()) return project + "/swarmperf.db";
  std::error_code unreadable;
  const std::string cached = cached_database_path();
  const bool has_own = std::filesystem::exists("swarmperf.db", unreadable);
  return !has_own && std::filesystem::exists(cached, unreadable) ? cached : "swarmperf.db";
}

std::string store_path(const Common& common) {
  const std::string name = store_name(common);
  return harness::is_shared(name) ? local_copy_path(name) : name;
}

std::string shared_journal(const Common& common) {
  const std::string project = harness::find_project(".");
  const bool is_named = !common.db.empty() || !from_environment().empty();
  return is_named || project.empty() ? "" : referee::shared_folder(project) + "/swarmperf.db";
}

std::string path_to_show(const Common& common) {
  std::string own = store_path(common);
  if (std::filesystem::exists(own)) return own;  // watch asks every second, and git needn't be started for that
  std::string journal = shared_journal(common);
  return std::filesystem::exists(journal) ? journal : own;
}

std::string store_path_allowing_empty(const Common& common) {
  const std::string name = store_name(common);
  return harness::is_shared(name) ? local_copy_path(name, true) : name;
}

}  // namespace cli
