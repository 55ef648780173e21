// Finds the submodules of a tree. They're checked out from the user's clones of them, so nothing has to be fetched.
#pragma once

#include <string>
#include <vector>

#include "harness/git/git.h"

namespace harness {

struct Submodule {
  std::string path;  // from the root of the tree
  std::string commit;
  Clone clone = {};  // of the user, which has the commit
};

// Those of a tree in the repository around `root`, each before the ones inside of it. What git has to fetch for it goes
// to `own_objects`.
std::vector<Submodule> submodules_of(const std::string& root, const std::string& tree, const Clone& clone,
                                     const std::string& own_objects);

// Says which of them are empty in a checkout and what to do, or "".
std::string empty_submodules(const std::vector<Submodule>& submodules);

// The paths of those in the work tree at `root` in which somebody changed files that git knows, and didn't commit them.
// New files alone don't count: a build may have left them there. `environment` names the repository and its index.
std::vector<std::string> edited_submodules(const std::string& root, const Environment& environment);

}  // namespace harness
