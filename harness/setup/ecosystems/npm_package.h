// Installs and builds a package of npm, pnpm or yarn, so that Node can run its scripts in a clean checkout.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <set>
#include <string>
#include <vector>

#include "harness/setup/ecosystem.h"

namespace setup {

// The package.json of a folder; no object if there's none.
nlohmann::json package_in(const std::string& folder);

// Whether the package has a script that builds it.
bool has_build(const nlohmann::json& package);

// Runs the script "build" of the package in a folder, and adds the command to the recipe. Returns what went wrong, or
// "". A script that would change something outside the project isn't run.
std::string run_build_script(const std::string& folder, const Search& search, Recipe& recipe);

// Whether the package in this folder is one of a workspace, which is installed as a whole.
bool is_in_workspace(const std::string& folder, const nlohmann::json& whole);

// Installs the dependencies of the package in a folder, unless they're there, and adds the command to the recipe.
// Returns what went wrong, or "". `files` are those of the project.
std::string install_packages(const std::string& folder, const std::set<std::string>& files, const Search& search,
                             Recipe& recipe);

// Returns how to install and build the package in this folder, if there's one. Both are tried, and if that fails, the
// recipe's obstacle says why.
Recipe built_package(const std::set<std::string>& files, const Search& search);

// Adds the package in this folder to the recipe of a script that Node runs, if the package has dependencies or a build.
void add_package(const Search& search, Recipe& recipe);

}  // namespace setup
