#include "harness/git/pull_request.h"

#include <algorithm>
#include <cstdlib>
#include <nlohmann/json.hpp>
#include <sstream>

#include "harness/git/git.h"
#include "harness/support/error.h"
#include "harness/support/whole_file.h"

namespace harness {
namespace {

// A verdict is still written after an interrupt, when git can't be started any more.
std::string git_output_or_nothing(const std::string& arguments) {
  try {
    const ShellResult result = git(arguments, "");
    return result.exit == 0 ? result.output : "";
  } catch (const Error& error) {
    if (!error.is_interrupt()) throw;
    return "";
  }
}

// GitHub's merge queue puts a change on a commit that no branch has yet.
std::string merge_queue_base() {
  if (ci_variable("GITHUB_EVENT_NAME") != "merge_group") return "";
  const auto event = nlohmann::json::parse(whole_file(ci_variable("GITHUB_EVENT_PATH")).value_or(""), nullptr, false);
  const nlohmann::json::json_pointer base("/merge_group/base_sha");
  return event.is_object() && event.contains(base) && event[base].is_string() ? event[base].get<std::string>() : "";
}

}  // namespace

std::string ci_variable(const char* name) {
  const char* const value = std::getenv(name);
  return value == nullptr ? "" : value;
}

std::vector<std::string> ci_target_refs() {
  std::vector<std::string> refs = {merge_queue_base(), ci_variable("CI_MERGE_REQUEST_TARGET_BRANCH_SHA"),
                                   ci_variable("CI_MERGE_REQUEST_DIFF_BASE_SHA")};
  std::erase(refs, "");
  constexpr std::string_view prefix = "refs/heads/";
  for (const char* variable : {"CI_MERGE_REQUEST_TARGET_BRANCH_NAME", "GITHUB_BASE_REF", "CHANGE_TARGET",
                               "SYSTEM_PULLREQUEST_TARGETBRANCH", "BITBUCKET_PR_DESTINATION_BRANCH"}) {
    const std::string branch = ci_variable(variable);
    if (!branch.empty())
      refs.push_back("refs/remotes/origin/" + branch.substr(branch.starts_with(prefix) ? prefix.size() : 0));
  }
  return refs;
}

std::optional<PullRequest> pull_request_at(const std::string& commit) {
  const bool is_github =
      ci_variable("GITHUB_REF").starts_with("refs/pull/") || ci_variable("GITHUB_EVENT_NAME") == "pull_request";
  if (commit.empty() || (!is_github && ci_target_refs().empty())) return std::nullopt;
  std::istringstream lines(git_output_or_nothing("log -1 --format=%H%n%P%n%s --end-of-options " + quoted(commit)));
  std::string id, parents, subject;
  if (!std::getline(lines, id)) return std::nullopt;
  std::getline(lines, parents);
  std::getline(lines, subject);
  if (std::ranges::count(parents, ' ') != 1) return PullRequest{id};
  // The author may have pushed a merge, too, and the job may have checked that out.
  const std::string merged = parents.substr(parents.find(' ') + 1);
  // Gitea and Forgejo set GitHub's variables, but check out refs/pull/N/head.
  const std::string ref = ci_variable("GITHUB_REF");
  const bool is_merge_ref = id == ci_variable("GITHUB_SHA") && (ref.empty() || ref.ends_with("/merge"));
  const bool is_made_by_ci = (is_github && (is_merge_ref || subject.starts_with("Merge " + merged + " into "))) ||
                             merged == ci_variable("CI_MERGE_REQUEST_SOURCE_BRANCH_SHA") ||
                             merged == ci_variable("SYSTEM_PULLREQUEST_SOURCECOMMITID");
  return is_made_by_ci ? PullRequest{merged, true} : PullRequest{id};
}

std::string fork_point_of(const PullRequest& request, const std::string& base) {
  const std::string fork = git_output_or_nothing("merge-base " + quoted(base) + " " + quoted(request.head));
  return fork.empty() ? base : fork;
}

}  // namespace harness
