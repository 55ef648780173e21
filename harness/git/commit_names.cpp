#include "harness/git/commit_names.h"

#include <cstdlib>
#include <nlohmann/json.hpp>
#include <sstream>

#include "harness/git/git.h"

namespace harness {
namespace {

constexpr double limit_s = 60;

}  // namespace

std::vector<CommitName> commit_names(const std::string& folder, const std::vector<std::string>& ids) {
  std::string hashes;
  for (const std::string& id : ids) hashes += is_hash(id) ? id + "\n" : "";
  if (hashes.empty()) return {};
  const std::string command = "log --no-walk=unsorted --ignore-missing --format=%H%x09%an%x09%s --stdin <<'END'\n";
  const ShellResult result = git(command + hashes + "END", folder, not_fetching, limit_s, Command::Keep::whole);
  std::vector<CommitName> commits;
  if (result.exit != 0) return commits;
  std::istringstream lines(result.output);
  for (std::string line; std::getline(lines, line);) {
    std::istringstream fields(line);
    CommitName name;
    std::getline(fields, name.id, '\t');
    std::getline(fields, name.author, '\t');
    std::getline(fields, name.subject);  // This comes last, because it may contain a tab.
    commits.push_back(std::move(name));
  }
  return commits;
}

std::string with_commit_name(const std::string& details, const std::string& folder, const std::string& id) {
  const std::vector<CommitName> names = commit_names(folder, {id});
  if (names.empty()) return details;
  nlohmann::json parsed = nlohmann::json::parse(details, nullptr, false);
  if (!parsed.is_object()) parsed = nlohmann::json::object();
  parsed["subject"] = names[0].subject;
  parsed["author"] = names[0].author;
  return parsed.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

std::string branch_here(const std::string& folder) {
  const ShellResult branch = git("symbolic-ref --quiet --short HEAD", folder);
  if (branch.exit == 0) return branch.output;
  // GitHub and GitLab name the source branch of a pull request in these variables.
  for (const char* variable : {"GITHUB_HEAD_REF", "CI_MERGE_REQUEST_SOURCE_BRANCH_NAME"}) {
    const char* name = std::getenv(variable);
    if (name != nullptr && *name != 0) return name;
  }
  return "";
}

}  // namespace harness
