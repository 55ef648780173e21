#include "harness/git/judged_commits.h"

#include <nlohmann/json.hpp>
#include <sstream>

#include "harness/git/git.h"

namespace harness {
namespace {

constexpr double limit_s = 60;

}  // namespace

JudgedCommits judged_commits(const std::string& folder, const std::string& base, const std::string& head,
                             bool is_checked_out) {
  JudgedCommits judged;
  if (is_checked_out) judged.branch = branch_here(folder);
  // A shallow clone's history may end between the two commits, so the count would be too low.
  if (base.empty() || head.empty() || git("rev-parse --is-shallow-repository", folder).output != "false") return judged;
  const ShellResult listed =
      git("rev-list --no-merges " + quoted(base + ".." + head), folder, {}, limit_s, Command::Keep::whole);
  if (listed.exit != 0) return judged;
  std::istringstream lines(listed.output);
  std::string first;
  for (std::string id; std::getline(lines, id); ++judged.count) {
    if (first.empty()) first = id;
  }
  if (judged.count != 1) return judged;
  const std::vector<CommitName> names = commit_names(folder, {first});
  judged.only = names.empty() ? CommitName{first, "", ""} : names[0];
  return judged;
}

nlohmann::json json_of(const JudgedCommits& commits) {
  nlohmann::json out = nlohmann::json::object();
  if (!commits.branch.empty()) out["branch"] = commits.branch;
  if (commits.count > 0) out["commits"] = commits.count;
  if (commits.count == 1)
    out["commit"] = {{"id", commits.only.id}, {"subject", commits.only.subject}, {"author", commits.only.author}};
  return out;
}

}  // namespace harness
