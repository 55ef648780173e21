// Handles a workspace, whose packages are installed together at its root, and may import what the others build.
#pragma once

#include <filesystem>
#include <string>

#include "harness/discovery/ecosystem.h"

namespace setup {

// The current folder is `folder` for as long as an instance exists.
class EnteredFolder {
 public:
  explicit EnteredFolder(const std::string& folder) { std::filesystem::current_path(folder); }
  ~EnteredFolder() {
    std::error_code ignored;
    std::filesystem::current_path(previous_, ignored);
  }
  EnteredFolder(const EnteredFolder&) = delete;
  EnteredFolder& operator=(const EnteredFolder&) = delete;

 private:
  const std::filesystem::path previous_ = std::filesystem::current_path();
};

// Returns the way up to the root of the workspace that the current folder is a member of, such as "../..", or "".
std::string workspace_root_above();

// Installs the workspace at `root`, and builds what the package in the current folder needs.
Recipe workspace_member_recipe(const std::string& root, const Search& search);

// Runs the build scripts of the members that the package in `folder` depends on, in order, and then its own. Does
// nothing if the current folder has a build script, because that one builds them. Returns what went wrong, or "".
std::string build_with_dependencies(const std::string& folder, const Search& search, Recipe& recipe);

}  // namespace setup
