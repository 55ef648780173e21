// Detects Go modules. Each package with a benchmark is compiled into a test binary in the package's folder.
#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <regex>
#include <set>

#include "harness/discovery/ecosystem.h"
#include "harness/discovery/project_files.h"
#include "harness/discovery/trial_build.h"
#include "harness/languages/go/go_workspace.h"
#include "harness/process/starting/shell.h"
#include "harness/support/whole_file.h"

namespace setup::go_ecosystem {
namespace {

using namespace harness;
namespace fs = std::filesystem;

constexpr const char* test_binary_name = "bench.test";  // most .gitignore files list *.test

struct Package {
  std::string folder, module;  // relative paths; the module is "" for a project that predates modules
  bool ignores_workspace = false;
  FoundSuite suite = {};
};

// Returns the nearest enclosing folder with a go.mod, as Go searches for it, or "" if there is none.
std::string module_of(std::string folder, const std::set<std::string>& files) {
  for (;; folder = folder_of(folder)) {
    if (files.contains(folder == "." ? "go.mod" : folder + "/go.mod")) return folder;
    if (folder == ".") return "";
  }
}

// Go itself ignores these folders.
bool is_ignored_by_go(const std::string& folder) {
  static const std::regex parts(R"((^|/)([_.][^/]+|testdata|vendor)(/|$))");
  return std::regex_search(folder, parts);
}

std::vector<Package> packages_in(const std::vector<std::string>& files) {
  static const std::regex benchmark(R"((^|\n)func Benchmark[^a-z])");
  const std::set<std::string> known(files.begin(), files.end());
  std::map<std::string, Package> found;
  for (const std::string& file : files) {
    const std::string folder = folder_of(file);
    if (!file.ends_with("_test.go") || found.contains(folder) || is_ignored_by_go(folder)) continue;
    if (!std::regex_search(whole_file(file).value_or(""), benchmark)) continue;
    found[folder] = {folder, module_of(folder, known)};
  }
  std::vector<Package> packages;
  packages.reserve(found.size());
  for (auto& [folder, package] : found) packages.push_back(std::move(package));
  return packages;
}

std::string build_command(const Package& package) {
  const std::string package_path =
      fs::path(package.folder).lexically_relative(package.module.empty() ? "." : package.module);
  const std::string output_path = package_path == "." ? test_binary_name : package_path + "/" + test_binary_name;
  std::string line = fmt::format("go test -c -o {} {}", harness::quoted(output_path),
                                 harness::quoted(package_path == "." ? "." : "./" + package_path));
  if (package.module.empty()) return "GO111MODULE=off " + line;
  if (package.ignores_workspace) line.insert(0, "GOWORK=off ");
  return package.module == "." ? line : fmt::format("(cd {} && {})", harness::quoted(package.module), line);
}

// Like `go test`, this starts the test binary in the package's folder, because the benchmarks may read data from there.
std::string command_of(const Package& package) {
  if (package.folder == ".") return std::string("./") + test_binary_name;
  return fmt::format("env -C {} ./{}", harness::quoted(package.folder), test_binary_name);
}

// A clean checkout doesn't have a go.work that git ignores. This adds the command that creates it again, with the
// modules of the project. Returns false if the builds do without it.
bool recreate_workspace(const fs::path& file, Recipe& recipe) {
  const GoWorkspace workspace = read_go_workspace(file, fs::current_path());
  if (workspace.has_other_modules) {
    append_new(recipe.remarks, {fmt::format("{} names modules outside this repository; the builds use their releases",
                                            file.lexically_relative(fs::current_path()).string())});
  }
  if (!workspace.command.empty()) append_new(recipe.commands, {workspace.command});
  return !workspace.command.empty();
}

// Builds the benchmarks, and returns the error, or "". Go rejects a module that go.work doesn't list, unless GOWORK is
// off.
std::string build(Package& package, Recipe& recipe) {
  const std::string workspace = shell("go env GOWORK", package.folder).output;
  if (!workspace.empty() && shell("git check-ignore --quiet " + harness::quoted(workspace)).exit == 0)
    package.ignores_workspace = !recreate_workspace(workspace, recipe);
  std::string error = run_and_get_error({build_command(package)});
  if (error.empty() || workspace.empty() || package.ignores_workspace) return error;
  package.ignores_workspace = true;
  if (run_and_get_error({build_command(package)}).empty()) return "";
  package.ignores_workspace = false;
  return error;
}

// Returns the command that generates the module's sources, or "" if it has no directive for that.
std::string generate_command(const std::string& module) {
  if (module.empty() || shell("git grep --quiet --untracked '^//go:generate ' -- '*.go'", module).exit != 0) return "";
  return module == "." ? "go generate ./..." : fmt::format("(cd {} && go generate ./...)", harness::quoted(module));
}

// Committed sources needn't be generated again, and their generators may not be installed.
bool uses_ignored_sources(const std::string& module) {
  return !module.empty() && !shell(
                                 "go list -deps -test -f '{{if and .Module .Module.Main}}{{$d := .Dir}}{{range "
                                 ".GoFiles}}{{$d}}/{{.}}\n{{end}}"
                                 "{{range .EmbedFiles}}{{$d}}/{{.}}\n{{end}}{{end}}' -e ./... | grep -v '//\\|^$' | "
                                 "git check-ignore --stdin",
                                 module)
                                 .output.empty();
}

// The newest Go builds any go.mod, also where GOTOOLCHAIN forbids downloads.
Preparation newest_go() {
  return {.image = "golang:latest", .actions = {{"actions/setup-go@v6", "go-version: stable, cache: false"}}};
}

// Returns how to build a program that the user named. Go embeds the package's path in the binary.
Recipe recipe_for(const std::string& program_file) {
  static const std::regex path(R"((^|\n)\tpath\t(\S+))");
  if (program_file.empty() || !fs::exists("go.mod") || !fs::exists(program_file)) return {};
  const std::string output =
      shell("go version -m " + harness::quoted(program_file), "", {}, 60, Command::Keep::whole).output;
  std::smatch found;
  if (!std::regex_search(output, found, path)) return {};
  std::string package = found[2];
  const bool is_test = package.ends_with(".test");  // built by `go test -c`
  if (is_test) package.resize(package.rfind('.'));
  if (package == "command-line-arguments") return {};  // built from a list of files
  return {.what = "a Go module",
          .commands = {fmt::format("go {} -o {} {}", is_test ? "test -c" : "build", harness::quoted(program_file),
                                   package)},
          .preparation = newest_go()};
}

Recipe find(Search& search) {
  if (!search.may_build) return recipe_for(search.program);
  std::vector<Package> packages = packages_in(project_files());
  if (packages.empty()) return {};
  Recipe recipe;
  recipe.what = "a Go module";
  recipe.preparation = newest_go();
  if (!is_installed("go")) {
    recipe.obstacle = "go is not installed: apt-get install golang-go";
    return recipe;
  }
  for (Package& package : packages) {
    search.say("building the benchmarks of " + (package.folder == "." ? "the module" : package.folder));
    package.suite = {package.folder == "." ? "go" : package.folder, command_of(package), "", SuiteKind::go};
    std::string error = build(package, recipe);
    const std::string generate = generate_command(package.module);
    if (!generate.empty() && std::ranges::count(recipe.commands, generate) == 0 &&
        (!error.empty() || uses_ignored_sources(package.module))) {
      // The user's generated files stay as they are if the package builds with them.
      if (!error.empty()) search.say("running " + generate);
      if (!error.empty() && run_and_get_error({generate}).empty()) error = build(package, recipe);
      if (error.empty()) recipe.commands.push_back(generate);
    }
    package.suite.build = {build_command(package)};
    if (!error.empty()) {
      package.suite.problem = "it does not build: " + error;
      if (package.module.empty()) package.suite.problem += "; there is no go.mod, which go mod init writes";
    }
    std::vector<FoundSuite> listed = {package.suite};
    list_benchmarks_of(listed, search.taken);
    recipe.suites.push_back(listed[0]);
    if (listed[0].problem.empty()) recipe.commands.push_back(build_command(package));
  }
  return recipe;
}

Preparation needs(const UsedCommands& commands) { return commands.name({"go"}) ? newest_go() : Preparation(); }

ECOSYSTEM({.rank = 20, .find = find, .needs = needs});

}  // namespace
}  // namespace setup::go_ecosystem
