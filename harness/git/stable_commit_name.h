// Names a commit for use in a command that somebody may copy later, after HEAD and the branches have moved on.
#pragma once

#include <string>

namespace harness {

// Returns `label` if it's a tag for this commit in the current repository, or else the abbreviated hash.
std::string stable_commit_name(const std::string& label, const std::string& commit);

}  // namespace harness
