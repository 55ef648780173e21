#include "harness/languages/javascript/init/npm_workspace.h"

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>
#include <set>

#include "harness/discovery/project_files.h"
#include "harness/languages/javascript/init/npm_package.h"
#include "harness/process/starting/shell.h"

namespace setup {
namespace {

using nlohmann::json;
namespace fs = std::filesystem;

std::map<std::string, std::string> member_folders_by_name() {
  std::map<std::string, std::string> folders;
  const json root = package_in(".");
  if (!root.is_object()) return folders;
  for (const std::string& file : project_files()) {
    if (fs::path(file).filename() != "package.json" || !is_in_workspace(folder_of(file), root)) continue;
    if (const json package = package_in(folder_of(file)); package.is_object() && package.contains("name"))
      folders[package["name"].get<std::string>()] = folder_of(file);
  }
  return folders;
}

void add_in_build_order(const std::string& folder, const std::map<std::string, std::string>& members,
                        std::set<std::string>& seen, std::vector<std::string>& order) {
  const json package = package_in(folder);
  if (!package.is_object() || !seen.insert(folder).second) return;
  for (const char* kind : {"dependencies", "devDependencies", "peerDependencies"}) {
    for (const auto& [name, member] : members) {
      if (package.value(kind, json::object()).contains(name)) add_in_build_order(member, members, seen, order);
    }
  }
  if (has_build(package)) order.push_back(folder);
}

}  // namespace

std::string workspace_root_above() {
  const fs::path here = fs::current_path();
  for (fs::path folder = here; !fs::exists(folder / ".git") && folder.has_relative_path();) {
    folder = folder.parent_path();
    const json package = package_in(folder);
    if (!package.is_object()) continue;
    const EnteredFolder entered(folder);
    if (is_in_workspace(here.lexically_relative(folder), package)) return folder.lexically_relative(here);
  }
  return "";
}

Recipe workspace_member_recipe(const std::string& root, const Search& search) {
  const fs::path here = fs::current_path();
  const EnteredFolder entered(root);
  // The build in the cache would run these commands in the member's folder.
  const Search in_place = {.say = search.say};
  const std::vector<std::string> files = project_files();
  Recipe recipe = npm_package_recipe({files.begin(), files.end()}, in_place);
  if (recipe.obstacle.empty())
    recipe.obstacle = build_with_dependencies(here.lexically_relative(fs::current_path()), in_place, recipe);
  for (std::string& command : recipe.commands) command.insert(0, "cd " + harness::quoted(root) + " && ");
  return recipe;
}

std::string build_with_dependencies(const std::string& folder, const Search& search, Recipe& recipe) {
  if (has_build(package_in("."))) return "";
  std::set<std::string> seen;
  std::vector<std::string> order;
  add_in_build_order(folder, member_folders_by_name(), seen, order);
  for (const std::string& member : order) {
    const auto builds_member = [&](const std::string& command) {
      return command.starts_with("cd " + harness::quoted(member) + " && ") && command.ends_with(" run build");
    };
    if (std::ranges::any_of(recipe.commands, builds_member)) continue;
    if (std::string problem = run_build_script(member, search, recipe); !problem.empty()) return problem;
  }
  return "";
}

}  // namespace setup
