// Installs and builds an npm, pnpm, Yarn or Bun package, so that Node can run its scripts in a clean checkout.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <set>
#include <string>
#include <vector>

#include "harness/discovery/ecosystem.h"
#include "harness/languages/javascript/init/package_manager.h"

namespace setup {

// Parses the package.json of a folder. The result isn't an object if the file is missing.
nlohmann::json package_in(const std::string& folder);

// Returns the first command in these scripts of a package, or in those that they call, that may change something
// outside the project; or "".
std::string outside_change_in(const std::string& folder, std::vector<std::string> names);

bool declares_dependencies(const nlohmann::json& package);

// Returns whether the package has a "build" script.
bool has_build(const nlohmann::json& package);

// Returns the package manager that runs the scripts of the package in a folder. For a workspace member, this is the
// workspace's manager.
PackageManager manager_for_scripts(const std::string& folder);

// Runs the "build" script of the package in a folder, and adds the command to the recipe. Returns what went wrong, or
// "". A script that would change something outside the project isn't run.
std::string run_build_script(const std::string& folder, const Search& search, Recipe& recipe);

// Returns whether the package in this folder belongs to the workspace of `root_package`, which is installed as a whole.
bool is_in_workspace(const std::string& folder, const nlohmann::json& root_package);

// Installs the dependencies of the package in a folder, unless they're already installed, and adds the command to the
// recipe. Returns what went wrong, or "". `files` lists the project's files.
std::string install_packages(const std::string& folder, const std::set<std::string>& files, const Search& search,
                             Recipe& recipe);

// Returns the recipe that installs and builds the package in the current folder, if there is one. Both steps are tried,
// and a failure becomes the recipe's obstacle.
Recipe npm_package_recipe(const std::set<std::string>& files, const Search& search);

// Adds the package in the current folder to the recipe of a script that Node runs, if the package has dependencies or a
// build.
void add_package(const Search& search, Recipe& recipe);

}  // namespace setup
