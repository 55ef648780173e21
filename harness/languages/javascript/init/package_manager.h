// Finds out whether a project uses npm, pnpm, Yarn or Bun. That package manager has to install the packages and run the
// scripts: the other managers ignore its lock file, and npm refuses to work in a project that declares a different
// manager.
#pragma once

#include <set>
#include <string>

#include "harness/discovery/recipe.h"

namespace setup {

struct PackageManager {
  std::string program = "npm";
  bool has_lock_file = false;
  bool is_modern_yarn = false;    // Yarn 2 and newer have different options.
  bool uses_plug_n_play = false;  // Yarn would keep the packages in archives, which Node alone can't load.

  // Returns the shell command that installs the locked versions, or the newest versions if there's no lock file.
  std::string install_command() const;
  std::string unlocked_install_command() const;
  const char* skip_scripts_option() const;  // begins with a space
  std::string run_command(const std::string& script) const;

  // Returns the command with which a user installs the package manager itself.
  std::string setup_command() const;
  // Lets a CI job install the version of the package manager that's used in `folder`.
  void add_to_job(const std::string& folder, Preparation& job) const;
};

// Returns the manager that the package in `folder` declares, or else the manager that its lock file belongs to. `files`
// lists the project's files.
PackageManager package_manager_of(const std::string& folder, const std::set<std::string>& files);

// Returns what a CI job needs for the version of Node that's installed here.
Preparation node_preparation();

}  // namespace setup
