// Describes the pull request that a CI job runs for, from the CI's variables. GitHub checks out a merge of the pull
// request into its target, as GitLab and Azure may. The author doesn't have that commit, and its lines can differ.
#pragma once

#include <optional>
#include <string>
#include <vector>

namespace harness {

// Returns an environment variable of the job, or "" if it isn't set.
std::string ci_variable(const char* name);

// Returns what the change will be merged into, the most exact first: commits, and then full names of origin's branches.
// In the pipeline of a fork, origin is the fork, whose copy of a branch may be old.
std::vector<std::string> ci_target_refs();

struct PullRequest {
  std::string head;        // the commit that its author pushed
  bool is_merged = false;  // The job has checked out a merge commit instead.
};

// Takes a commit of the current repository. Returns nothing outside the job of a pull request.
std::optional<PullRequest> pull_request_at(const std::string& commit);

// Returns the commit at which the pull request's branch left `base`.
std::string fork_point_of(const PullRequest& request, const std::string& base);

}  // namespace harness
