#include "harness/git/branch_line.h"

#include <sstream>
#include <utility>

#include "harness/git/git.h"

namespace harness {
namespace {

constexpr double limit_s = 60;

}  // namespace

BranchLine::BranchLine(std::vector<Commit> commits, bool is_shallow)
    : commits_(std::move(commits)), is_shallow_(is_shallow) {
  for (std::size_t i = 0; i < commits_.size(); ++i) positions_[commits_[i].id] = i;
}

BranchLine BranchLine::of(const std::string& folder, const std::string& ref) {
  if (ref.starts_with('-')) return BranchLine();
  const ShellResult listed = git("rev-list --first-parent --reverse --timestamp " + quoted(ref + "^{commit}") + " --",
                                 folder, not_fetching, limit_s, Command::Keep::whole);
  if (listed.exit != 0) return BranchLine();
  std::vector<Commit> commits;
  std::istringstream lines(listed.output);
  for (Commit commit; lines >> commit.time_s >> commit.id;) commits.push_back(commit);
  return BranchLine(std::move(commits), git("rev-parse --is-shallow-repository", folder).output == "true");
}

std::optional<std::size_t> BranchLine::position_of(const std::string& commit) const {
  const auto found = positions_.lower_bound(commit);
  if (found == positions_.end() || !is_hash(commit) || !found->first.starts_with(commit)) return std::nullopt;
  return found->second;
}

std::vector<std::string> branches_containing(const std::string& folder, const std::string& commit) {
  if (!is_hash(commit)) return {};
  std::istringstream lines(
      git("for-each-ref --format='%(refname:short) %(symref)' refs/heads refs/remotes --contains " + commit, folder,
          not_fetching, limit_s, Command::Keep::whole)
          .output);
  std::vector<std::string> names;
  for (std::string line; std::getline(lines, line);) {
    const std::size_t space = line.find(' ');
    if (space == std::string::npos || space + 1 == line.size()) names.push_back(line.substr(0, space));
  }
  return names;
}

}  // namespace harness
