#include "harness/languages/javascript/init/npm_package.h"

#include <fmt/format.h>
#include <fnmatch.h>

#include <algorithm>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <regex>

#include "harness/discovery/project_files.h"
#include "harness/discovery/shell_effects.h"
#include "harness/discovery/trial_build.h"
#include "harness/languages/javascript/init/npm_workspace.h"
#include "harness/languages/javascript/init/package_manager.h"
#include "harness/process/starting/shell.h"
#include "harness/support/limited_json.h"
#include "harness/support/whole_file.h"

namespace setup {
namespace {

using nlohmann::json;
namespace fs = std::filesystem;

// Like outside_change_in(), for the scripts that run on installation, including those of the workspace's packages.
std::string outside_change_by_install(const std::string& folder, const std::set<std::string>& files) {
  const json root_package = package_in(folder);
  for (const std::string& file : files) {
    if (fs::path(file).filename() != "package.json") continue;
    const std::string package_folder = folder_of(file);
    if (package_folder != folder && (folder != "." || !is_in_workspace(package_folder, root_package))) continue;
    std::string change = outside_change_in(package_folder, {"install", "prepublish", "prepare"});
    if (!change.empty()) return change;
  }
  return "";
}

// Installs the packages with this command. If that fails, retries without their install scripts, which download a
// browser or set up git hooks, and which benchmarks seldom need. If that also fails, retries without the lock file,
// which may be too old for yarn or pnpm. Sets `command` to the command that works, or returns the first error.
std::string install_with_fallbacks(const PackageManager& manager, std::string& command, const std::string& cd_prefix,
                                   bool may_run_scripts, const Search& search) {
  std::vector<std::string> attempts = {command};
  if (may_run_scripts) attempts.push_back(command + manager.skip_scripts_option());
  if (manager.program != "npm" && manager.has_lock_file)
    attempts.push_back(manager.unlocked_install_command() + (may_run_scripts ? "" : manager.skip_scripts_option()));
  std::string problem;
  for (const std::string& attempt : attempts) {
    if (!problem.empty()) search.say("running " + cd_prefix + attempt);
    const std::string error = run_and_get_error({cd_prefix + attempt});
    if (error.empty()) {
      command = attempt;
      return "";
    }
    search.say(failed_attempt_line(error));
    if (problem.empty()) problem = error;
  }
  return problem;
}

void collect_json_strings(const json& value, std::set<std::string>& texts) {
  if (value.is_string()) texts.insert(value.get<std::string>());
  if (!value.is_structured()) return;
  for (const json& element : value) collect_json_strings(element, texts);
}

}  // namespace

std::string outside_change_in(const std::string& folder, std::vector<std::string> names) {
  const json package = package_in(folder);
  if (!package.is_object() || !package.contains("scripts") || !package["scripts"].is_object()) return "";
  const json& scripts = package["scripts"];
  std::string lines;
  for (std::size_t i = 0; i < names.size(); ++i) {
    for (const std::string& name : {"pre" + names[i], names[i], "post" + names[i]}) {
      if (!scripts.contains(name) || !scripts[name].is_string()) continue;
      const std::string line = scripts[name].get<std::string>();
      lines += line + "\n";
      static const std::regex call(R"(\b(?:npm|pnpm|yarn|bun) +(?:run(?:-script)? +)?([\w:.-]+))");
      for (std::sregex_iterator at(line.begin(), line.end(), call), end; at != end; ++at)
        append_new(names, {(*at)[1].str()});
    }
  }
  return effects_of(lines, folder).outside_change;
}

bool declares_dependencies(const json& package) {
  constexpr const char* kinds[] = {"dependencies", "devDependencies", "optionalDependencies", "workspaces"};
  return std::ranges::any_of(kinds, [&](const char* kind) { return package.contains(kind); });
}

json package_in(const std::string& folder) {
  return harness::json_or_discarded(harness::whole_file(folder + "/package.json").value_or(""));
}

bool has_build(const json& package) {
  return package.is_object() && package.value("scripts", json::object()).contains("build");
}

bool is_in_workspace(const std::string& folder, const json& root_package) {
  static const std::regex item(R"re((^|\n)\s*-\s*["']?([^"'\s]+))re");
  const json listed = root_package.value("workspaces", json());
  std::set<std::string> patterns;
  collect_json_strings(listed.is_object() ? listed.value("packages", json()) : listed, patterns);
  const std::string text = harness::whole_file("pnpm-workspace.yaml").value_or("");  // pnpm lists its packages there
  for (std::sregex_iterator at(text.begin(), text.end(), item), end; at != end; ++at) patterns.insert((*at)[2].str());
  return std::any_of(patterns.begin(), patterns.end(), [&](const std::string& pattern) {
    const fs::path normalised_pattern = (fs::path(pattern) / "").lexically_normal().parent_path();
    const int flags = pattern.find("**") == std::string::npos ? FNM_PATHNAME : 0;
    return fnmatch(normalised_pattern.c_str(), folder.c_str(), flags) == 0;
  });
}

std::string install_packages(const std::string& folder, const std::set<std::string>& files, const Search& search,
                             Recipe& recipe) {
  const fs::path package_path = folder;
  const PackageManager manager = package_manager_of(folder, files);
  if (!is_installed(manager.program)) return manager.program + " is not installed: " + manager.setup_command();
  manager.add_to_job(folder, recipe.preparation);
  std::string command = manager.install_command();
  const std::string cd_prefix = folder == "." ? "" : "cd " + harness::quoted(folder) + " && ";
  const std::string change = outside_change_by_install(folder, files);
  if (!change.empty()) {
    command += manager.skip_scripts_option();
    recipe.remarks.push_back(
        fmt::format("the packages are installed without their scripts, because `{}` may change something outside the "
                    "project; if the benchmarks need them, remove{} in bench.toml",
                    change, manager.skip_scripts_option()));
  }
  if (!fs::exists(package_path / "node_modules")) {  // leave the user's own installation alone
    search.say("running " + cd_prefix + command);
    // In the user's folder, Yarn would replace their installation with node_modules.
    const bool has_archives = fs::exists(package_path / ".pnp.cjs");
    const bool is_installed_now =
        (has_archives || (cd_prefix + command).starts_with("npm ci")) &&
        search.build_shared({cd_prefix + command}, {(package_path / "node_modules").lexically_normal().string()});
    if (has_archives && !is_installed_now)
      return "Yarn keeps the packages in archives, which swarmperf can't use; let it make a folder node_modules: " +
             cd_prefix + command;
    const std::string error =
        is_installed_now ? "" : install_with_fallbacks(manager, command, cd_prefix, change.empty(), search);
    if (!error.empty()) return cd_prefix + command + " fails: " + error;
    if (manager.has_lock_file && command.starts_with(manager.unlocked_install_command()))
      recipe.remarks.push_back(manager.program +
                               " can't install the versions of the lock file, so others are measured");
  }
  recipe.commands.push_back(cd_prefix + command);
  return "";
}

PackageManager manager_for_scripts(const std::string& folder) {
  if (const std::string root = workspace_root_above(); !root.empty()) {
    const EnteredFolder entered(root);
    return manager_for_scripts(".");
  }
  const std::vector<std::string> files = project_files();
  const json root_package = package_in(".");
  const bool is_member = root_package.is_object() && is_in_workspace(folder, root_package);
  return package_manager_of(is_member ? "." : folder, {files.begin(), files.end()});
}

std::string run_build_script(const std::string& folder, const Search& search, Recipe& recipe) {
  const std::string build = (folder == "." ? "" : "cd " + harness::quoted(folder) + " && ") +
                            manager_for_scripts(folder).run_command("build");
  if (const std::string change = outside_change_in(folder, {"build"}); !change.empty())
    return fmt::format("init didn't run `{}`, because `{}` in it may change something outside the project", build,
                       change);
  search.say("running " + build);
  if (const std::string error = run_and_get_error({build}); !error.empty()) return build + " fails: " + error;
  recipe.commands.push_back(build);
  return "";
}

Recipe npm_package_recipe(const std::set<std::string>& files, const Search& search) {
  if (const std::string root = workspace_root_above(); !root.empty()) return workspace_member_recipe(root, search);
  Recipe recipe;
  recipe.what = "an npm package";
  recipe.preparation = node_preparation();
  const json package = package_in(".");
  if (package.is_object()) recipe.obstacle = install_packages(".", files, search, recipe);
  if (recipe.obstacle.empty() && has_build(package)) recipe.obstacle = run_build_script(".", search, recipe);
  if (recipe.obstacle.empty()) recipe.obstacle = build_with_dependencies(".", search, recipe);
  return recipe;
}

void add_package(const Search& search, Recipe& recipe) {
  const json package = package_in(".");
  if (!package.is_object() || (!declares_dependencies(package) && !has_build(package))) return;
  const std::vector<std::string> all = project_files();
  const Recipe built = npm_package_recipe({all.begin(), all.end()}, search);
  recipe.commands.insert(recipe.commands.end(), built.commands.begin(), built.commands.end());
  append_new(recipe.remarks, built.remarks);
  if (!built.obstacle.empty()) recipe.remarks.push_back(built.obstacle);
  if (recipe.has_build) return;
  recipe.what = built.what;
  recipe.preparation = built.preparation;
  recipe.has_build = true;
}

}  // namespace setup
