// Gives a checkout in the cache a .git folder of its own, so that builds and benchmarks can run git there. The folder
// borrows the objects and settings of the user's clone, and whatever git writes stays in it.
#pragma once

#include <filesystem>
#include <string>

#include "harness/git/git.h"

namespace harness {

// Returns the parts of a clone that `git describe` depends on, besides the commit: its tags, and where a shallow
// history ends.
std::string history_of(const Clone& clone);

// Writes everything but the index. HEAD is detached at `commit`, and the only refs are the tags of `clone`, because
// branches move with every commit. `own_objects` has the uncommitted changes, and what a partial clone has fetched.
void write_git_folder(const std::filesystem::path& folder, const std::string& commit, const Clone& clone,
                      const std::string& own_objects);

}  // namespace harness
