// baseline: what to compare with. bless writes a run into a reviewed file, last-good names runs that deserve it; both
// are names for compare: swarmperf compare @blessed @last, swarmperf compare @last-good @last.
#include <fmt/format.h>

#include <filesystem>
#include <memory>
#include <nlohmann/json.hpp>

#include "harness/cli/verb.h"
#include "harness/config/config.h"
#include "harness/process/machine/machine.h"
#include "harness/runs/blessed.h"
#include "harness/support/input_limits.h"
#include "harness/text/file_writer.h"
#include "harness/text/json.h"
#include "harness/text/text.h"

namespace cli::baseline_verb {
namespace {

using namespace harness;
namespace fs = std::filesystem;

struct Options {
  Common common;
  std::string run = "@last";
  std::size_t count = 5;
  bool force = false;
};

std::string project() {
  const std::string folder = find_project(".");
  if (folder.empty())
    throw Error(Exit::usage,
                "baselines are kept next to bench.toml, and no bench.toml was found here or in a parent folder; create "
                "one: swarmperf init");
  return folder;
}

Exit bless(const Options& options) {
  const StoredRun run = find_run(store_path(options.common), options.run);
  if (run.machine_class.empty())
    throw Error(
        Exit::usage,
        fmt::format(
            "cannot save {} as a baseline: the file does not name the machine it was measured on; give a stored run",
            run.label));
  for (const Launch& launch : run.launches) {
    if (launch.failure.empty() || set_aside(launch) || options.force) continue;
    throw Error(Exit::usage,
                fmt::format("cannot save {} as a baseline: {} failed in it ({}); run again, or use --force", run.label,
                            launch.benchmarks.empty() ? "a process" : launch.benchmarks.front(), launch.failure));
  }
  const std::string text = blessed_text(run);
  parse_blessed(text, "cannot save " + run.label);  // what is written can be read
  const std::string path = project() + "/" + blessed_folder + "/" + slug(run.machine_class) + ".toml";
  std::error_code in_the_way;  // then the file cannot be written either
  fs::create_directories(fs::path(path).parent_path(), in_the_way);
  write_file(path, text);
  options.common.json ? fmt::print("{}", json_text({{"schema", 1}, {"baseline", path}, {"run", run.label}}))
                      : fmt::print("{}\nsaved {} as the baseline; review the file and commit it\n", path, run.label);
  return Exit::ok;
}

Exit last_good_verb(const Options& options) {
  const auto store = open_sqlite(store_path(options.common), Access::read);
  const std::vector<Session> runs = last_good(*store, this_machine().machine_class, options.count);
  if (options.common.json) {
    nlohmann::json out = json_head(this_machine());
    out["results"] = nlohmann::json::array();
    for (const Session& s : runs)
      out["results"].push_back({{"session", s.id},
                                {"uuid", s.uuid},
                                {"commit", s.head ? s.head->commit : ""},
                                {"started_ns", s.started_ns}});
    fmt::print("{}", json_text(out));
    return Exit::ok;
  }
  std::vector<std::vector<std::string>> rows;
  for (const Session& s : runs)
    rows.push_back({fmt::format("#{}", s.id), s.head ? s.head->label : "", s.head ? short_commit(s.head->commit) : ""});
  if (rows.empty()) {
    fmt::print(
        "no good run found: none on this machine is complete, without uncommitted changes, "
        "and older than all open regressions\n");
    return Exit::ok;
  }
  fmt::print("{}", table({{"run"}, {"build"}, {"commit"}}, rows));
  return Exit::ok;
}

Exit list(const Options& options) {
  nlohmann::json out = nlohmann::json::array();
  const std::string place = project() + "/" + blessed_folder;
  std::error_code none;
  std::vector<std::string> paths;
  for (const auto& entry : fs::directory_iterator(place, none)) {
    if (entry.path().extension() == ".toml") paths.push_back(entry.path().string());
  }
  std::sort(paths.begin(), paths.end());
  for (const std::string& path : paths) {
    const StoredRun run = parse_blessed(limited_file(path).value_or(""), path);
    out.push_back({{"file", path}, {"machine_class", run.machine_class}, {"commit", run.commit}});
    if (!options.common.json)
      fmt::print("{}  {}  {}\n", fs::path(path).filename().string(), run.machine_class, short_commit(run.commit));
  }
  if (options.common.json) fmt::print("{}", json_text({{"schema", 1}, {"results", out}}));
  if (out.empty() && !options.common.json) fmt::print("no baseline is saved yet; save one: swarmperf baseline bless\n");
  return Exit::ok;
}

VERB("baseline", "Save a run to compare with later", [](App app) {
  auto options = std::make_shared<Options>();
  const App bless_app = app.add_part("bless", "save a run as the baseline of this machine, in baselines/blessed");
  bless_app.add_option("run", options->run,
                       "the run to save: @last, @last-good, a session number or a uuid (default: @last)");
  bless_app.add_flag("--force", options->force, "save the run even if some of its processes failed");
  const App good_app = app.add_part("last-good", "list the newest complete runs from before all open regressions");
  good_app.add_option("count", options->count, "number of runs to list (default: 5)").within(1, 1000);
  const App list_app = app.add_part("list", "list the saved baselines and their machines");
  for (const App& sub : {bless_app, good_app}) options->common.add_store(sub);  // list reads files
  for (const App& sub : {bless_app, good_app, list_app}) {
    sub.add_flag("--json", options->common.json, "print one JSON object");
  }
  return [options, bless_app, good_app] {
    return bless_app.is_given() ? bless(*options) : good_app.is_given() ? last_good_verb(*options) : list(*options);
  };
});

}  // namespace
}  // namespace cli::baseline_verb
