// A version is a checkout of a commit, so it lacks a go.work that git ignores. Go then takes the project's other
// modules from their releases, and a change to one of them doesn't reach the benchmarks.
#pragma once

#include <filesystem>
#include <string>

#include "harness/versions/version_pair.h"

namespace harness {

class Repository;
struct Checkout;

struct GoWorkspace {
  // Creates the file again in a clean checkout, from the project's folder. It's "" if the builds would have the same
  // code without it, or if Go can't read the file.
  std::string command = {};
  bool has_other_modules = false;  // The command leaves out the folders that aren't in the repository.
};

GoWorkspace read_go_workspace(const std::filesystem::path& file, const std::filesystem::path& project);

// Throws Error(no_verdict) if the change touches a module that a suite only reaches through a go.work which the user's
// checkout has, but the new version doesn't.
void refuse_changes_behind_workspace(VersionPair& sides, Repository& repository, const Checkout& base,
                                     const Checkout& head);

}  // namespace harness
