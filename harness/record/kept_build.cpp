#include "harness/record/kept_build.h"

#include <fmt/format.h>

#include <filesystem>
#include <fstream>
#include <nlohmann/json.hpp>
#include <set>

#include "harness/compare/comparison.h"
#include "harness/git/artefacts.h"
#include "harness/layouts/linked_code.h"
#include "harness/process/started_program.h"
#include "harness/store/anchor_history.h"
#include "harness/support/whole_file.h"

namespace harness {
namespace {

namespace fs = std::filesystem;
using nlohmann::json;

constexpr const char* manifest_name = "kept_build.json";
constexpr double default_limit_s = 300;  // A change of the compiler's flags affects every benchmark.

// If some suites name artefacts of their own, the others may need files that aren't kept.
void remove_unkept_suites(std::vector<SuiteSpec>& suites, const Config& config) {
  if (config.of_suite.empty()) return;
  std::erase_if(suites, [&](const SuiteSpec& suite) { return !config.of_suite.contains(suite.name); });
}

// Copies the artefacts, each program with a record of its code, because the next build replaces the object files.
void copy_build(const Config& config, const fs::path& to) {
  const Place project{config.folder, config.folder};
  fs::remove_all(to);
  copy_artefacts(config.build.artefacts, project, to);
  std::set<fs::path> programs;
  for (const SuiteSpec& suite : config.suites)
    programs.insert(fs::path(program_path(suite.command)).lexically_normal());
  std::vector<fs::path> files;
  for (const fs::directory_entry& file : fs::recursive_directory_iterator(to)) {
    const fs::path path = file.path().lexically_relative(to);
    if (file.is_regular_file() && (programs.contains(path) || path.extension() == ".wasm")) files.push_back(path);
  }
  for (const fs::path& path : files) write_code(code_of(project.folder / path, project.root), to / path);
}

void compare_copies(const fs::path& old_files, const fs::path& new_files, const json& old_build, const Config& config,
                    const Session& run, const MeasurementOptions& measuring, Tools& tools) {
  Request request{.base = {Source::Kind::build, old_files},
                  .head = {Source::Kind::build, new_files},
                  .measuring = measuring,
                  .tags = {""},
                  .metrics = {Metric::time},
                  .own_only = true};
  request.measuring.lanes.clear();
  request.measuring.time_limit_s = measuring.time_limit_s.value_or(default_limit_s);
  VersionPair sides = prepare_versions(request, tools);
  sides.base.build = {.key = "kept-" + old_build.value("key", ""),
                      .label = "kept build",
                      .commit = old_build.value("commit", ""),
                      .commit_time_s = {},
                      .dirty = old_build.value("dirty", false)};
  sides.head.build = *run.head;
  for (Version* side : {&sides.base, &sides.head}) remove_unkept_suites(side->suites, config);
  compare(request, sides, tools,
          {.parent = run.id, .history_role = text_of(HistoryRole::kept_build), .has_code_records = true});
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
  const fs::path place = fs::absolute(folder), manifest = place / manifest_name;
  fs::create_directories(place);
  if (!fs::exists(manifest)) std::ofstream(manifest) << "{}";
  const json old_build = json::parse(whole_file(manifest).value_or(""), nullptr, false);
  copy_build(config, place / "new");
  if (old_build.contains("key")) {
    try {
      compare_copies(place / "old", place / "new", old_build, config, run, measuring, tools);
    } catch (const Error& error) {
      if (error.is_interrupt() || error.exit == Exit::store) throw;
      tools.listener.remark(fmt::format("note: the kept build can't be compared: {}", error.what()));
    }
    if (!measuring.filter.empty()) return;  // The other benchmarks still have to be compared with the old build.
  }
  std::ofstream(manifest) << "{}";  // An interruption must not leave the name of another build.
  fs::remove_all(place / "old");
  fs::rename(place / "new", place / "old");
  std::ofstream(manifest) << json{{"key", run.head->key}, {"commit", run.head->commit}, {"dirty", run.head->dirty}};
}

}  // namespace harness
