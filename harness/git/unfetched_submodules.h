// Explains how to get the submodules of a commit that the user's clone lacks. `git submodule update` only fetches those
// of the commit that's checked out.
#pragma once

#include <string>
#include <vector>

#include "harness/git/repository.h"

namespace harness {

// Names those of the commit's `submodules` that are empty in its checkout, and the command that fetches them. Returns
// "" if none is. `root` is the user's work tree.
std::string explain_unfetched(const std::string& root, const std::string& commit,
                              const std::vector<Submodule>& submodules);

// Does the same for the submodules in which two versions differ.
std::string explain_unfetched_changes(Repository& repository, const Checkout& base, const Checkout& head);

}  // namespace harness
