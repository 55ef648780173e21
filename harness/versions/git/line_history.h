// Finds the commits of a branch, and those among them that edit a line.
#pragma once

#include <string>
#include <vector>

namespace harness {

// Returns the full hashes of the commits that `head` has and `base` hasn't, oldest first and without merges.
std::vector<std::string> branch_commits(const std::string& folder, const std::string& base, const std::string& head);

// Returns those that edit a line of `head`, and any merge that does. `file` begins at the root of the repository, which
// `folder` has to be. Returns none if git fails, or takes longer than `limit_s`.
std::vector<std::string> commits_editing_line(const std::string& folder, const std::string& base,
                                              const std::string& head, const std::string& file, int line,
                                              double limit_s);

}  // namespace harness
