#include "harness/record/kept_build.h"

#include <fmt/format.h>

#include <filesystem>
#include <fstream>
#include <nlohmann/json.hpp>
#include <set>

#include "harness/compare/comparison.h"
#include "harness/compare/open_session.h"
#include "harness/impact/code_identities.h"
#include "harness/store/anchor_history.h"
#include "harness/versions/benchmark_selection.h"
#include "harness/versions/builds/artefacts.h"
#include "harness/whole_file.h"

namespace harness {
namespace {

namespace fs = std::filesystem;
using nlohmann::json;

constexpr const char* manifest_name = "kept_build.json";

// If some suites name artefacts of their own, the others may need files that aren't kept.
void remove_unkept_suites(std::vector<SuiteSpec>& suites, const Config& config) {
  if (config.of_suite.empty()) return;
  std::erase_if(suites, [&](const SuiteSpec& suite) { return !config.of_suite.contains(suite.name); });
}

// Returns a hash of each benchmark's code, by its name and platform. It's "" if the code is unknown.
json code_hashes(const Config& config, const Build& build, Tools& tools) {
  Version version{build, config.suites};
  remove_unkept_suites(version.suites, config);
  const auto arms = arms_of(tools.launcher, version.suites, {});
  BuildCode code = code_in_place(version);
  Selection selection;
  selection.own_only = true;
  json hashes = json::object();
  for (const Task& task : tasks_of(arms, selection))
    hashes[task.base.name][task.base_arm->listing.lane] = code.identity(*task.base_arm, task.base);
  return hashes;
}

void compare_changed(const fs::path& folder, const json& kept, const json& hashes, const Config& config,
                     const Session& run, const MeasurementOptions& measuring, Tools& tools) {
  std::vector<std::string> patterns;
  std::size_t unchanged = 0;
  for (const auto& [name, by_lane] : hashes.items()) {
    if (!measuring.filter.matches(name) || !kept["code"].contains(name)) continue;
    const bool is_known = std::find(by_lane.begin(), by_lane.end(), "") == by_lane.end();
    if (is_known && kept["code"][name] == by_lane) {
      ++unchanged;
    } else {
      patterns.push_back("is:" + name);
    }
  }
  Build base{.key = "kept-" + kept.value("key", ""),
             .label = "kept build",
             .commit = kept.value("commit", ""),
             .commit_time_s = {},
             .dirty = kept.value("dirty", false)};
  const std::string role = text_of(HistoryRole::kept_build);
  if (patterns.empty()) {
    const json details = {{"history", role}, {"unchanged", unchanged}};
    return OpenSession(tools.store, {SessionKind::ab, run.id, base, run.head, 0, details.dump()}).done();
  }
  Request request{.base = {Source::Kind::build, folder},
                  .head = {Source::Kind::build, config.folder},
                  .measuring = measuring,
                  .tags = {""},
                  .metrics = {Metric::time},
                  .own_only = true};
  request.measuring.filter = Filter(patterns);
  request.measuring.lanes.clear();
  VersionPair sides = prepare_versions(request, tools);
  sides.base.build = std::move(base);
  for (Version* side : {&sides.base, &sides.head}) remove_unkept_suites(side->suites, config);
  compare(request, sides, tools, {.parent = run.id, .history_role = role, .unchanged_benchmarks = unchanged});
}

}  // namespace

void check_kept_build_folder(const std::string& folder) {
  std::error_code ignored;
  if (find_project(".").empty())
    throw Error(Exit::usage, "only the artefacts of a bench.toml can be kept; write one: swarmperf init");
  if (fs::exists(folder, ignored) && !fs::is_empty(folder, ignored) && !fs::exists(fs::path(folder) / manifest_name))
    throw Error(Exit::usage, fmt::format("{} has other files than a kept build; name a new folder", folder));
}

void compare_with_kept_build(const std::string& folder, const Session& run, const MeasurementOptions& measuring,
                             Tools& tools) {
  check_kept_build_folder(folder);
  const Config config = *read_config(find_project("."));
  const fs::path manifest = fs::absolute(folder) / manifest_name, files = fs::absolute(folder) / "files";
  const json hashes = code_hashes(config, *run.head, tools);
  const json kept = json::parse(whole_file(manifest).value_or(""), nullptr, false);
  if (kept.contains("code")) {
    try {
      compare_changed(files, kept, hashes, config, run, measuring, tools);
    } catch (const Error& error) {
      if (error.is_interrupt() || error.exit == Exit::store) throw;
      tools.listener.remark(fmt::format("note: the kept build can't be compared: {}", error.what()));
    }
    if (!measuring.filter.empty()) return;  // The other benchmarks still have to be compared with the old build.
  }
  fs::create_directories(folder);
  std::ofstream(manifest) << "{}";  // An interruption must not leave hashes that belong to other files.
  fs::remove_all(files);
  copy_artefacts(config.build.artefacts, {config.folder, config.folder}, files);
  const json now = {{"key", run.head->key}, {"commit", run.head->commit}, {"dirty", run.head->dirty}, {"code", hashes}};
  std::ofstream(manifest) << now.dump(-1, ' ', false, json::error_handler_t::replace);
}

}  // namespace harness
