#include "harness/record/kept_build.h"

#include <fmt/format.h>

#include <filesystem>
#include <fstream>
#include <nlohmann/json.hpp>
#include <set>

#include "harness/builds/committed_programs.h"
#include "harness/compare/comparison.h"
#include "harness/git/artefacts.h"
#include "harness/git/detached_copy.h"
#include "harness/git/git.h"
#include "harness/layouts/linked_code.h"
#include "harness/process/starting/started_program.h"
#include "harness/process/tracing/opened_files.h"
#include "harness/store/anchor_history.h"
#include "harness/support/whole_file.h"
#include "harness/versions/benchmark_files.h"
#include "harness/versions/benchmark_selection.h"
#include "harness/versions/file_footprints.h"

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

// Copies a file or folder of the project, but not the folder of the kept build, which may be in it.
void copy_around(const fs::path& path, const fs::path& project, const fs::path& place, const fs::path& to) {
  const fs::path real = fs::weakly_canonical(path), copy = to / path.lexically_relative(project);
  if (lies_in(place, real) || !fs::exists(path) || path.filename() == ".git") return;
  if (lies_in(real, place)) {
    for (const fs::directory_entry& entry : fs::directory_iterator(path)) {
      if (!entry.is_symlink() || !lies_in(fs::weakly_canonical(entry), place)) copy_around(entry, project, place, to);
    }
    return;
  }
  if (fs::exists(fs::symlink_status(copy))) return;
  fs::create_directories(copy.parent_path());
  copy_detached(path, copy, project);
}

// Without a list of artefacts, a build is the files in git and those that the suites' commands name. Installed packages
// are shared, because they're large, and may not work in another folder.
void copy_sources_and_programs(const Config& config, const fs::path& place, const fs::path& to) {
  const fs::path project = config.folder;
  std::vector<std::string> files = split_at_nul(git("ls-files -z", project, {}, 60, Command::Keep::whole).output);
  std::set<fs::path> packages = {"node_modules"};
  for (const SuiteSpec& suite : config.suites) {
    for (const std::string& word : suite.command) {
      std::error_code no_path;
      const fs::path path = (project / word).lexically_normal(), file = path.lexically_relative(project);
      if (!lies_in(project, path) || !fs::is_regular_file(path, no_path) || *file.begin() == "node_modules") continue;
      const fs::path environment = file.parent_path().parent_path();
      if (!environment.empty() && fs::exists(project / environment / "pyvenv.cfg")) {
        packages.insert(environment);
      } else {
        files.push_back(file);
      }
    }
  }
  for (const std::string& file : files) copy_around(project / file, project, place, to);
  for (const fs::path& folder : packages) {
    if (!fs::is_directory(project / folder) || fs::exists(to / folder)) continue;
    fs::create_directories((to / folder).parent_path());
    fs::create_directory_symlink(project / folder, to / folder);
  }
}

// Copies the artefacts, each program with a record of its code, because the next build replaces the object files.
void copy_build(const Config& config, const fs::path& place, const fs::path& to) {
  const Place project{config.folder, config.folder};
  fs::remove_all(to);
  fs::create_directories(to);
  if (config.build.artefacts.empty()) copy_sources_and_programs(config, place, to);
  for (const fs::path& path : named_by(config.build.artefacts, project)) copy_around(path, project.folder, place, to);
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

// A program may find its libraries by absolute paths, and Python an editable package. The old build would then run the
// new code.
void refuse_use_of_project(const Version& old_version, const Config& config, const fs::path& place,
                           Launcher& launcher) {
  const VersionFolders folders{.root = place / "old", .checkout = fs::canonical(config.folder)};
  for (const std::unique_ptr<Arm>& arm : arms_of(launcher, old_version.suites, {})) {
    if (arm->listing.benchmarks.empty()) continue;
    for (const fs::path file : trace_benchmarks(*arm, {arm->listing.benchmarks[0]}, folders).outside) {
      const bool is_package =
          !path_in_packages(file).empty() || file.string().find("/node_modules/") != std::string::npos;
      const bool is_code = is_source_code(file) || is_machine_code(file);
      if (is_package || !is_code || !lies_in(folders.checkout, file)) continue;
      if (fs::exists(file.parent_path().parent_path() / "pyvenv.cfg")) continue;
      throw Error(Exit::incomparable,
                  fmt::format("suite {} would run {} from your folder; name all that it needs as [build] artefacts in "
                              "bench.toml, and load it by a relative path",
                              arm->suite.name, file.string()));
    }
  }
}

// Returns why the old build is still needed, or "" if the comparison has settled everything that it can.
std::string why_unsettled(const ComparisonResult& result) {
  if (result.session.conclusion.self_check == SelfCheck::failed) return "the machine was too disturbed";
  for (const Verdict& verdict : result.verdicts) {
    if (verdict.unmeasured == Unmeasured::no_time || verdict.lacks_pairs)
      return fmt::format("time ran out before {} was compared", verdict.series.benchmark);
    if (verdict.verdict == VerdictKind::failed && verdict.base_failure.empty())
      return verdict.series.benchmark + " failed";
  }
  return "";
}

ComparisonResult compare_copies(const fs::path& place, const json& old_build, const Config& config, const Session& run,
                                const MeasurementOptions& measuring, Tools& tools) {
  Request request{.base = {Source::Kind::build, place / "old"},
                  .head = {Source::Kind::build, place / "new"},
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
  if (config.build.artefacts.empty()) refuse_use_of_project(sides.base, config, place, tools.launcher);
  return compare(request, sides, tools,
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
  const fs::path place = fs::weakly_canonical(fs::absolute(folder)), manifest = place / manifest_name;
  fs::create_directories(place);
  if (!fs::exists(manifest)) std::ofstream(manifest) << "{}";
  const json old_build = json::parse(whole_file(manifest).value_or(""), nullptr, false);
  std::ofstream(place / ".gitignore") << "*\n";
  try {
    copy_build(config, place, place / "new");
  } catch (const fs::filesystem_error& error) {
    tools.listener.remark(fmt::format("note: the build can't be kept in {}: {}: {}", folder, error.path1().string(),
                                      error.code().message()));
    return;
  }
  if (old_build.contains("key")) {
    std::string problem;
    try {
      problem = why_unsettled(compare_copies(place, old_build, config, run, measuring, tools));
    } catch (const Error& error) {
      if (error.is_interrupt() || error.exit == Exit::store) throw;
      problem = fmt::format("it can't be compared: {}", error.what());
    }
    if (!problem.empty()) {
      tools.listener.remark(fmt::format(
          "note: the old build stays for the next run, because {}; to start anew, delete {}", problem, folder));
    }
    // After a filter, the other benchmarks still have to be compared with the old build.
    if (!problem.empty() || !measuring.filter.empty()) return;
  }
  std::ofstream(manifest) << "{}";  // An interruption must not leave the name of another build.
  fs::remove_all(place / "old");
  fs::rename(place / "new", place / "old");
  std::ofstream(manifest) << json{{"key", run.head->key}, {"commit", run.head->commit}, {"dirty", run.head->dirty}};
}

}  // namespace harness
