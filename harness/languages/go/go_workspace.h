// A version is a checkout of a commit, so it lacks a go.work that git ignores. Go then takes the project's other
// modules from their releases, and a change to one of them doesn't reach the benchmarks.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "harness/versions/version_pair.h"

namespace harness {

class Repository;
struct Checkout;

struct GoWorkspace {
  std::vector<std::string> modules = {};  // their folders, as the file names them
  bool has_replacements = false;

  // Whether a build can have other code with the workspace than without it.
  bool affects_builds() const { return modules.size() > 1 || has_replacements; }
};

// Returns an empty workspace if Go can't read the file.
GoWorkspace read_go_workspace(const std::filesystem::path& file);

// Adds a warning for each such go.work that the user's checkout has, but the new version doesn't.
void warn_of_missing_workspaces(VersionPair& sides, Repository& repository, const Checkout& base, const Checkout& head);

}  // namespace harness
