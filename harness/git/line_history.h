// Finds the commits of a branch, and those among them that edit a line.
#pragma once

#include <string>
#include <vector>

namespace harness {

// Returns the full hashes of the commits that are in `head` but not in `base`, oldest first and without merges.
std::vector<std::string> branch_commits(const std::string& folder, const std::string& base, const std::string& head);

// Returns the commits between `base` and `head` that edit anything but the project's own documents, such as README.md
// or docs/. A merge counts if it differs from all of its parents there. `folder` must be the root of the repository.
std::vector<std::string> commits_editing_code(const std::string& folder, const std::string& base,
                                              const std::string& head);

// Returns the commits between `base` and `head`, including merges, that edit the given line of `head`. `folder` must be
// the root of the repository, and `file` is relative to it. Returns an empty list if git fails, or takes longer than
// `limit_s`.
std::vector<std::string> commits_editing_line(const std::string& folder, const std::string& base,
                                              const std::string& head, const std::string& file, int line,
                                              double limit_s);

}  // namespace harness
