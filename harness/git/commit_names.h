// Looks up the subject and author of commits, and the name of the current branch.
#pragma once

#include <string>
#include <vector>

namespace harness {

struct CommitName {
  std::string id;  // full hash
  std::string subject, author;
};

// Looks up many full hashes with one git call in the repository that contains `folder`. Unknown hashes are omitted.
std::vector<CommitName> commit_names(const std::string& folder, const std::vector<std::string>& ids);

// Adds the commit's subject and author to a build's JSON details, from which the store fills its columns. The details
// are returned unchanged if there is no repository or no such commit.
std::string with_commit_name(const std::string& details, const std::string& folder, const std::string& id);

// Returns the branch that is checked out in `folder`. CI systems check out a detached commit, and name the branch in
// the environment. Returns "" if neither source has a name.
std::string branch_here(const std::string& folder);

}  // namespace harness
