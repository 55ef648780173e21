// Detects npm packages with benchmarks for Vitest, tinybench, mitata or benchmark.js.
#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <nlohmann/json.hpp>
#include <regex>
#include <set>
#include <string>

#include "harness/discovery/ecosystem.h"
#include "harness/discovery/found_suite.h"
#include "harness/discovery/project_files.h"
#include "harness/discovery/trial_build.h"
#include "harness/languages/javascript/init/npm_package.h"
#include "harness/languages/javascript/init/npm_scripts.h"
#include "harness/languages/javascript/init/npm_workspace.h"
#include "harness/process/adapter.h"
#include "harness/process/starting/private_folders.h"
#include "harness/process/starting/shell.h"
#include "harness/process/tracing/opened_files.h"
#include "harness/support/temporary.h"

namespace setup::npm_ecosystem {
namespace {

// Vitest compiles a project's sources itself, so its benchmarks often don't use what the package's build script makes.

// A project may commit what it builds, and an incremental build then leaves those files alone.
bool may_be_committed_output(const std::string& file) {
  static const std::regex compiled(R"(\.([cm]?js|node|wasm)$)"), source(R"((^|/)src/|\.config\.[cm]?js$)");
  return std::regex_search(file, compiled) && !std::regex_search(file, source) && !is_for_vitest(file);
}

// Lists a suite's benchmarks while tracing it. Returns true if it's one of Vitest, and read nothing but installed
// packages and sources. `files` are the project's files, and none of them counts as a source if it was written after
// `build_start`.
bool reads_only_sources(const FoundSuite& suite, const std::set<std::string>& files,
                        std::filesystem::file_time_type build_start) {
  if (suite.kind != harness::SuiteKind::vitest || !suite.problem.empty() || !harness::can_trace_files()) return false;
  const harness::SuiteSpec spec = spec_of(suite);
  const harness::TemporaryFolder folder;
  const std::string root = std::filesystem::current_path();
  harness::Command command;
  command.arguments = spec.command;
  harness::use_own_folders(command, spec);
  harness::adapter_of(spec.kind).ask({.answer = folder.path + "/answer"}, command);
  const harness::WatchedRun run = harness::watched_run(command, spec.limit_s, {root});
  return run.has_succeeded && run.blind_spot.empty() && std::ranges::all_of(run.files, [&](const std::string& path) {
           if (!path.starts_with(root + "/") || path.find("/node_modules/", root.size()) != std::string::npos)
             return true;
           std::error_code is_gone;  // Vite writes its compiled settings to a temporary file.
           const auto written = std::filesystem::last_write_time(path, is_gone);
           const std::string file = path.substr(root.size() + 1);
           return is_gone || (files.contains(file) && written < build_start && !may_be_committed_output(file));
         });
}

using namespace harness;
using nlohmann::json;
namespace fs = std::filesystem;

bool depends_on(const json& package, const std::string& name) {
  for (const char* kind : {"dependencies", "devDependencies", "optionalDependencies", "peerDependencies"}) {
    if (package.is_object() && package.value(kind, json::object()).contains(name)) return true;
  }
  return false;
}

struct Package {
  json text;
  std::set<std::string> files;
  std::vector<Script> scripts = {};                             // scripts that load a tool other than Vitest
  std::map<std::string, std::vector<std::string>> vitest = {};  // Vitest's benchmarks, by its working folder
  std::map<std::string, std::string> install_errors = {};       // installation or build errors, by package folder

  // Returns the folder of the package that provides a tool to a file: the root if it depends on the tool, or else the
  // nearest package that does, as in a workspace. Returns "" if there is none.
  std::string folder_with(const std::string& tool, const std::string& file) const {
    if (depends_on(text, tool)) return ".";
    for (std::string folder = folder_of(file); folder != "."; folder = folder_of(folder)) {
      if (files.contains(folder + "/package.json") && depends_on(package_in(folder), tool)) return folder;
    }
    const std::string root = workspace_root_above();
    return !root.empty() && depends_on(package_in(root), tool) ? "." : "";
  }

  // Returns the folder of the package that a file belongs to.
  std::string folder_of_package(const std::string& file) const {
    std::string folder = folder_of(file);
    while (folder != "." && !files.contains(folder + "/package.json")) folder = folder_of(folder);
    return folder;
  }
};

Package scan_current_package() {
  static const std::regex vendored("(^|/)(deps|external|third[_-]party|vendor)/");
  const std::vector<std::string> files = project_files();
  Package package = {package_in("."), {files.begin(), files.end()}};
  std::set<std::string> own_files = package.files;
  if (!package.text.is_object()) {
    package.text = json::object();
    // A project in another language may have packages in its folders.
    std::erase_if(own_files, [&](const std::string& file) {
      return package.folder_of_package(file) == "." || std::regex_search(file, vendored);
    });
  }
  for (const std::string& file : own_files) {
    const std::string folder = is_for_vitest(file) ? package.folder_with("vitest", file) : "";
    if (!folder.empty()) package.vitest[folder].push_back(file);
  }
  package.scripts = measuring_scripts(own_files);
  std::erase_if(package.scripts, [&](const Script& script) {
    return is_for_vitest(script.file) && !package.folder_with("vitest", script.file).empty();
  });
  return package;
}

// If the packages couldn't be installed, reports that error instead of the suite's own, because it may be why the suite
// fails.
void blame_failed_install(FoundSuite& suite, const Package& package, const std::string& folder) {
  const auto why = package.install_errors.find(folder);
  if (!suite.problem.empty() && why != package.install_errors.end()) suite.problem = why->second;
}

// Returns the paths of a package's own Vitest benchmarks. Vitest would also find compiled copies that a build leaves.
std::string benchmark_path_arguments(const std::string& folder, const std::vector<std::string>& benchmarks) {
  std::set<std::string> paths;
  for (const std::string& benchmark : benchmarks) {
    const fs::path file = fs::path(benchmark).lexically_relative(folder);
    const std::string top = *file.begin();
    paths.insert(top == file ? top : top + "/");
  }
  std::string text;
  for (const std::string& path : paths) text += " " + harness::quoted(path);
  return text;
}

// Returns what the package's own script for Vitest's benchmarks runs, with its options and variables, or "".
std::string vitest_script_in(const std::string& folder) {
  static const std::regex starts_benchmarks(R"(\bvitest\b.* bench\b)");
  const EnteredFolder entered(folder);
  for (const auto& [name, line] : scripts_by_preference()) {
    if (!std::regex_search(line, starts_benchmarks)) continue;
    const std::string command = command_run_by({"npm", "run", name});
    return command.empty() ? manager_for_scripts(".").program + " run " + harness::quoted(name) : command;
  }
  return "";
}

// Vitest reads the settings of the folder in which it starts.
FoundSuite vitest_in(const std::string& folder, const std::string& paths) {
  std::string command = paths.empty() ? vitest_script_in(folder) : "";
  if (command.empty()) command = installed_program("vitest", folder, folder) + " bench" + paths;
  if (folder == ".") return {"vitest", command, "", SuiteKind::vitest};
  if (command.starts_with("env ")) command.erase(0, command.find(' ') + 1);
  return {folder, fmt::format("env -C {} {}", harness::quoted(folder), command), "", SuiteKind::vitest};
}

// Starts Vitest in the package that depends on it. If that fails, restricts Vitest to the package's own benchmarks, and
// then tries each package that has benchmarks, because Vitest's settings may be in that package.
std::vector<FoundSuite> vitest_suites(const Package& package, const std::string& folder,
                                      const std::vector<std::string>& benchmarks, const Search& search) {
  std::set<std::string> packages;
  for (const std::string& benchmark : benchmarks) packages.insert(package.folder_of_package(benchmark));
  packages.erase(folder);
  std::vector<std::vector<FoundSuite>> attempts(3);
  attempts[0].push_back(vitest_in(folder, ""));
  attempts[1].push_back(vitest_in(folder, benchmark_path_arguments(folder, benchmarks)));
  for (const std::string& package_folder : packages) attempts[2].push_back(vitest_in(package_folder, ""));
  for (std::vector<FoundSuite>& attempt : attempts) {
    try_listing(attempt, search.say);
    if (std::ranges::any_of(attempt, [](const FoundSuite& suite) { return suite.problem.empty(); })) return attempt;
  }
  blame_failed_install(attempts[0][0], package, folder);
  return attempts[0];
}

// Lists the benchmarks of each script. If a script has none on its own, tries the scripts that use it.
std::vector<FoundSuite> suites_of(const Package& package, Search& search) {
  std::vector<FoundSuite> suites;
  std::set<std::string> listed;
  const auto list_script = [&](const Script& script) {
    std::vector<FoundSuite> one = {suite_of(script, !package.folder_with("tsx", script.file).empty())};
    make_names_unique(one, suites, folder_of(script.file));
    listed.insert(script.file);
    try_listing(one, search.say);
    blame_failed_install(one[0], package, package.folder_of_package(script.file));
    return one[0];
  };
  for (const auto& [folder, benchmarks] : package.vitest) {
    const std::vector<FoundSuite> found = vitest_suites(package, folder, benchmarks, search);
    suites.insert(suites.end(), found.begin(), found.end());
  }
  for (const Script& script : package.scripts) {
    if (listed.contains(script.file)) continue;
    FoundSuite suite = list_script(script);
    if (!suite.problem.empty()) {
      for (const Script& user : users_of(script, package.files)) {
        if (listed.contains(user.file)) continue;
        FoundSuite other = list_script(user);
        if (!other.problem.empty()) continue;
        suite = std::move(other);
        break;
      }
    }
    suites.push_back(std::move(suite));
  }
  const auto file_of = [](const FoundSuite& suite) { return split_arguments(suite.command).back(); };
  remove_redundant_suites(
      suites, [&](const FoundSuite& whole, const FoundSuite& part) { return imports(file_of(whole), file_of(part)); });
  reserve_names(suites, search.taken);
  return suites;
}

// Benchmarks often have a package of their own, with other dependencies.
std::set<std::string> packages_of(const Package& package) {
  std::set<std::string> folders;
  for (const auto& [folder, benchmarks] : package.vitest) folders.insert(folder);
  for (const Script& script : package.scripts) folders.insert(package.folder_of_package(script.file));
  folders.erase(".");
  return folders;
}

void drop_needless_build(const Package& package, fs::file_time_type build_start, Recipe& recipe) {
  // The build of a workspace's member may need that of the root.
  if (recipe.commands.empty() || recipe.commands.back() != manager_for_scripts(".").run_command("build")) return;
  const auto needs_no_build = [&](const FoundSuite& suite) {
    return reads_only_sources(suite, package.files, build_start);
  };
  if (!recipe.has_suite() || !std::ranges::all_of(recipe.suites, needs_no_build)) return;
  recipe.remarks.push_back(fmt::format(
      "the benchmarks only read sources, so bench.toml leaves out `{}`; add it to [build] commands if that changes",
      recipe.commands.back()));
  recipe.commands.pop_back();
}

Recipe find(Search& search) {
  if (!search.may_build) return {};
  Package package = scan_current_package();
  if (package.scripts.empty() && package.vitest.empty()) return {};
  const fs::file_time_type build_start = fs::file_time_type::clock::now();
  Recipe recipe = npm_package_recipe(package.files, search);
  if (!recipe.obstacle.empty()) return recipe;
  for (const std::string& folder : packages_of(package)) {
    if (!is_in_workspace(folder, package.text)) {
      const std::string problem = install_packages(folder, package.files, search, recipe);
      if (!problem.empty()) package.install_errors[folder] = problem;
    }
    if (const std::string problem = build_with_dependencies(folder, search, recipe); !problem.empty()) {
      package.install_errors.emplace(folder, problem);
      recipe.remarks.push_back(problem);  // a suite may still work, with an earlier build
    }
  }
  recipe.suites = suites_of(package, search);
  drop_needless_build(package, build_start, recipe);
  if (!recipe.has_suite()) recipe.obstacle = recipe.suites[0].name + ": " + recipe.suites[0].problem;
  return recipe;
}

Preparation needs(const UsedCommands& commands) {
  if (!commands.name({"node", "npm", "npx", "pnpm", "yarn", "bun", "vitest", "tsx"})) return {};
  Preparation job = node_preparation();
  const std::vector<std::string> files = project_files();
  for (const fs::path file : files) {
    if (file.filename() != "package.json") continue;
    const std::string folder = file.has_parent_path() ? file.parent_path() : ".";
    const PackageManager manager = package_manager_of(folder, {files.begin(), files.end()});
    if (commands.name({manager.program})) manager.add_to_job(folder, job);
  }
  return job;
}

ECOSYSTEM({.rank = 60, .find = find, .needs = needs});

}  // namespace
}  // namespace setup::npm_ecosystem
