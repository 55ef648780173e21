#include "harness/languages/go/go_workspace.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>
#include <optional>
#include <set>
#include <sstream>
#include <utility>
#include <vector>

#include "harness/config/config.h"
#include "harness/git/repository.h"
#include "harness/languages/go/go_code.h"
#include "harness/process/starting/shell.h"
#include "harness/source/file_kinds.h"
#include "harness/support/error.h"
#include "harness/versions/command_files.h"
#include "harness/versions/file_footprints.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

std::string go_output(const std::string& line, const fs::path& folder) {
  return shell(line + " 2> /dev/null", folder, {}, 600, Command::Keep::whole).output;
}

// Returns the nearest folder from `path` upwards that has the file. Paths start at `root`, which is "" itself.
std::optional<fs::path> nearest_with(const char* file, const fs::path& root, fs::path path) {
  path = (path / "").lexically_normal().parent_path();
  while (!fs::exists(root / path / file)) {
    if (path == path.parent_path()) return std::nullopt;
    path = path.parent_path();
  }
  return path == "." ? "" : path;
}

// Returns the modules that the version builds or runs, each with whether its command turns the workspace off.
std::map<fs::path, bool> measured_modules(const Version& version, const fs::path& root, const std::string& project) {
  std::vector<std::pair<std::string, bool>> lines;  // A suite of Go needn't start `go` itself.
  for (const std::string& line : read_config(root / project, WithoutSuites::accepted).value_or(Config()).build.commands)
    lines.emplace_back(line, false);
  for (const SuiteSpec& suite : version.suites)
    lines.emplace_back(fmt::format("{}", fmt::join(suite.command, " ")), is_go_suite(suite));
  std::map<fs::path, bool> modules;
  for (const auto& [line, is_go] : lines) {
    for (const SimpleCommand& command : simple_commands(line, project)) {
      const bool starts_go = fs::path(command.program).filename() == "go";
      if (starts_go ? std::ranges::count(command.arguments, "work") > 0 : !is_go) continue;
      std::vector<std::string> paths = {command.folder, command.path_of(command.program)};
      for (const std::string& word : command.arguments) paths.push_back(command.path_of(word));
      for (const std::string& path : paths) {
        if (const auto module = nearest_with("go.mod", root, path); module && module->is_relative())
          modules.emplace(*module, line.find("GOWORK=off") != std::string::npos);
      }
    }
  }
  return modules;
}

// Returns the folders, relative to `root`, of the modules that the packages and tests of `module` import.
std::set<fs::path> imported_modules(const fs::path& root, const fs::path& module, bool ignores_workspace) {
  std::istringstream folders(
      go_output(fmt::format("{}go list -e -deps -test -f '{{{{with .Module}}}}{{{{.Dir}}}}{{{{end}}}}' ./...",
                            ignores_workspace ? "GOWORK=off " : ""),
                root / module));
  std::set<fs::path> modules;
  for (std::string folder; std::getline(folders, folder);) {
    if (!folder.empty()) modules.insert(fs::relative(folder, root));
  }
  if (modules.erase(".") > 0) modules.insert("");
  return modules;
}

}  // namespace

GoWorkspace read_go_workspace(const fs::path& file, const fs::path& project) {
  const nlohmann::json parsed =
      nlohmann::json::parse(go_output("go work edit -json " + harness::quoted(file.string()), project), nullptr, false);
  GoWorkspace workspace;
  if (!parsed.is_object()) return workspace;
  const auto is_tracked = [&](const fs::path& module) {
    const std::string manifest = file.parent_path() / module / "go.mod";
    const bool is_in_project =
        module.is_relative() && shell("git ls-files --error-unmatch " + harness::quoted(manifest), project).exit == 0;
    workspace.has_other_modules = workspace.has_other_modules || !is_in_project;
    return is_in_project;
  };
  // A go.work above the repository is created in the project's folder instead.
  const bool is_in_repository = shell("git ls-files " + harness::quoted(file.string()), project).exit == 0;
  const fs::path folder = is_in_repository ? file.parent_path() : project;
  const auto moved = [&](const std::string& module) -> std::string {
    return is_in_repository ? module : "./" + fs::relative(file.parent_path() / module, project).string();
  };
  const auto name_of = [](const nlohmann::json& module) {
    return module.value("Path", "") + (module.contains("Version") ? "@" + module.value("Version", "") : "");
  };
  std::vector<std::string> modules;
  std::string replacements;
  for (const nlohmann::json& use : parsed.value("Use", nlohmann::json())) {
    const std::string module = use.value("DiskPath", "");
    if (is_tracked(module)) modules.push_back(harness::quoted(moved(module)));
  }
  for (const nlohmann::json& replace : parsed.value("Replace", nlohmann::json())) {
    const std::string from = name_of(replace["Old"]) + "=", to = name_of(replace["New"]);
    const bool is_release = replace["New"].contains("Version");
    if (is_release || is_tracked(to))
      replacements += " -replace " + harness::quoted(from + (is_release ? to : moved(to)));
  }
  if (modules.size() < 2 && replacements.empty()) return workspace;
  std::string line = fmt::format("go work init {}", fmt::join(modules, " "));
  if (!replacements.empty()) line = fmt::format("{{ {} && go work edit{}; }}", line, replacements);
  line.insert(0, "test -e go.work || ");
  const std::string entered = fs::relative(folder, project);
  workspace.command = entered == "." ? line : fmt::format("(cd {} && {{ {}; }})", harness::quoted(entered), line);
  return workspace;
}

void refuse_changes_behind_workspace(VersionPair& sides, Repository& repository, const Checkout&,
                                     const Checkout& head) {
  if (!sides.base.footprints || !sides.head.footprints) return;
  const Manifest& files = sides.head.footprints->manifest();
  if (std::ranges::none_of(files, [](const auto& file) { return file.first.ends_with("go.mod"); })) return;
  const fs::path checkout = repository.root(), version = sides.head.footprints->folders().root;
  for (const auto& [module, ignores_workspace] : measured_modules(sides.head, version, repository.inside())) {
    const std::optional<fs::path> folder = nearest_with("go.work", "/", checkout / module);
    if (!folder) continue;
    const fs::path file = *folder / "go.work", shown = file.lexically_relative(checkout);
    if (repository.files_of(head).contains(shown)) continue;
    const std::set<fs::path> with_file = imported_modules(checkout, module, false),
                             as_built = imported_modules(version, module, ignores_workspace);
    for (const fs::path changed : differing_paths(sides.base.footprints->manifest(), files)) {
      const bool is_built = files.contains(changed) && !files.at(changed).is_tracked;
      if (is_built || is_document(changed) || changed.string().ends_with("_test.go")) continue;
      const std::optional<fs::path> owner = nearest_with("go.mod", version, changed);
      if (!owner || *owner == module || !with_file.contains(*owner) || as_built.contains(*owner)) continue;
      const std::string command = read_go_workspace(file, checkout / repository.inside()).command;
      throw Error(Exit::no_verdict,
                  fmt::format("the benchmarks only reach {} through {}, which the builds lack because it isn't "
                              "committed; in bench.toml, remove any GOWORK=off, and make this the first of the [build] "
                              "commands, in place of any earlier one: {}",
                              changed.string(), shown.string(), command));
    }
  }
}

}  // namespace harness
