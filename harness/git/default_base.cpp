#include "harness/git/default_base.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <set>
#include <sstream>
#include <utility>
#include <vector>

#include "harness/git/git.h"
#include "harness/git/pull_request.h"
#include "harness/git/sources.h"
#include "harness/model/model.h"
#include "harness/support/error.h"
#include "harness/support/temporary.h"

namespace harness {
namespace {

// Removes the "refs/heads/" or "refs/remotes/" prefix.
std::string short_name(std::string ref) {
  for (const char* prefix : {"refs/heads/", "refs/remotes/"}) {
    if (ref.starts_with(prefix)) ref.erase(0, std::string(prefix).size());
  }
  return ref;
}

// Returns the default branch of each remote, starting with origin.
std::vector<std::string> remote_default_branches(const std::string& root) {
  std::istringstream lines(git("for-each-ref --format='%(refname) %(symref)' refs/remotes", root).output);
  std::vector<std::string> branches;
  for (std::string name, line; std::getline(lines, line);) {
    const std::size_t space = line.find(' ');
    name = line.substr(0, space);
    if (!name.ends_with("/HEAD") || space + 1 >= line.size()) continue;
    branches.insert(name == "refs/remotes/origin/HEAD" ? branches.begin() : branches.end(), line.substr(space + 1));
  }
  return branches;
}

// Returns the branches that the current branch may have started from: the default branches of this clone and of each
// remote, because a fork's copy can be older than the project's. These are full ref names, and some might not exist.
std::vector<std::string> candidate_branches(const std::string& root) {
  std::vector<std::string> branches = remote_default_branches(root);
  std::set<std::string> names;
  for (const std::string& ref : branches)
    names.insert(ref.substr(ref.find('/', std::string("refs/remotes/").size()) + 1));
  if (names.empty()) {  // If HEAD is on main or master, the other one is a leftover from a rename.
    const std::string current_branch = short_name(git("symbolic-ref --quiet HEAD", root).output);
    names = {"main", "master"};
    if (names.contains(current_branch)) names = {current_branch};
  }
  for (const std::string& name : names) {
    for (const char* prefix : {"refs/remotes/origin/", "refs/remotes/upstream/", "refs/heads/"})
      branches.push_back(prefix + name);
  }
  // A clone doesn't notice if master was renamed to main: it keeps the old branch, and treats it as the default.
  if (const std::string first_candidate = branches[0]; first_candidate.ends_with("/master")) {
    const char* const list_main_branches_containing =
        "for-each-ref --format='%(refname)' 'refs/remotes/*/main' refs/heads/main --contains ";
    std::istringstream renamed_refs(git(list_main_branches_containing + quoted(first_candidate), root).output);
    for (std::string ref; std::getline(renamed_refs, ref);) branches.push_back(ref);
  }
  return branches;
}

// The branch that the current branch tracks.
struct Upstream {
  std::string branch;           // "" if there's none
  bool is_pushed_copy = false;  // a pushed copy of the current branch, which doesn't show where that branch began
};

Upstream upstream_of(const std::string& root) {
  const std::string branch = git("symbolic-ref --quiet HEAD", root).output;
  if (branch.empty()) return {};
  std::istringstream fields(
      git("for-each-ref --format='%(upstream) %(upstream:remoteref)' " + quoted(branch), root).output);
  std::string name, remote_name;
  fields >> name >> remote_name;
  if (name.empty() || name.starts_with("refs/heads/")) return {name};
  // Some people push a branch under a longer name, such as mei/feature.
  if (remote_name.ends_with(branch.substr(branch.rfind('/')))) return {name, true};
  // If the names differ, the upstream is a pushed copy if the newest common commit was made on the current branch.
  const std::string merge_base = git("merge-base HEAD " + harness::quoted(name), root).output;
  const char* const list_commits_made_on = "log -g -E --grep-reflog='^(commit|rebase|cherry-pick|revert)' --format=%H ";
  return {name, !merge_base.empty() &&
                    git(list_commits_made_on + quoted(branch), root).output.find(merge_base) != std::string::npos};
}

// Returns further candidates, the likeliest first.
std::vector<std::string> fallback_branches(const std::string& root, const Upstream& upstream) {
  std::vector<std::string> branches;
  if (!upstream.is_pushed_copy) branches.push_back(upstream.branch);
  for (const char* name : {"main", "master"}) {
    branches.push_back(std::string("refs/remotes/origin/") + name);
    branches.push_back(std::string("refs/heads/") + name);
  }
  const std::string configured = git("config init.defaultBranch", root).output;
  if (!configured.empty()) branches.push_back("refs/heads/" + configured);
  if (upstream.is_pushed_copy) branches.push_back(upstream.branch);
  std::erase(branches, "");
  return branches;
}

struct ForkPoint {
  std::string branch, commit;  // `commit` is the merge base with HEAD.
  std::int64_t ahead = 0;      // commits on HEAD since then; 0 if HEAD is part of the branch
  std::int64_t behind = 0;     // commits on the branch since then
};

// Finds the commit where HEAD forked from these branches. If there are several fork points, picks the one closest to
// HEAD. If several branches share that fork point, picks the most up-to-date branch, because the others may lack
// commits that were squash-merged since.
std::optional<ForkPoint> newest_fork_point(const std::string& root, const std::vector<std::string>& branches,
                                           const std::string& head) {
  std::optional<ForkPoint> newest, fork_at_head;
  for (const std::string& branch : branches) {
    const ShellResult base = git("merge-base HEAD " + quoted(branch), root);
    if (base.exit != 0) continue;
    if (base.output == head && branch.starts_with("refs/heads/")) {  // HEAD might not be pushed yet.
      fork_at_head = ForkPoint{branch, head};
      continue;
    }
    ForkPoint fork_point{branch, base.output};
    std::istringstream(git("rev-list --left-right --count HEAD..." + quoted(branch), root).output) >>
        fork_point.ahead >> fork_point.behind;
    if (!newest || fork_point.ahead < newest->ahead ||
        (fork_point.ahead == newest->ahead && fork_point.behind > newest->behind))
      newest = std::move(fork_point);
  }
  return newest ? newest : fork_at_head;
}

// Returns the newest commit of HEAD whose changes the branch already has through a squash, rebase or cherry-pick, or ""
// if there is none. Merging such a commit would change nothing.
std::string last_merged_commit(const std::string& root, const ForkPoint& fork_point) {
  constexpr int max_commits = 20;  // Each takes up to half a second in a large repository.
  if (git("rev-parse " + quoted(fork_point.branch), root).output == fork_point.commit) return "";
  const std::string target_tree = git("rev-parse " + quoted(fork_point.branch + "^{tree}"), root).output;
  const TemporaryFolder objects;  // The user's clone must not be modified.
  const std::string object_folder = git("rev-parse --path-format=absolute --git-path objects", root).output;
  std::istringstream commits(
      git(fmt::format("rev-list --first-parent --max-count={} {}..HEAD", max_commits, fork_point.commit), root).output);
  for (std::string commit; std::getline(commits, commit);) {
    if (git("diff --quiet --no-ext-diff " + fork_point.commit + " " + commit, root).exit == 0)
      continue;  // There are no changes up to this commit.
    const ShellResult merged = git("merge-tree --write-tree " + quoted(fork_point.branch) + " " + commit, root,
                                   borrowing({"", object_folder}, objects.path));
    if (merged.exit == 0 && merged.output == target_tree) return commit;
  }
  return "";
}

constexpr const char* clone_is_shallow = "this clone is shallow; fetch the rest: git fetch --unshallow";

// A single-branch clone has no other branches, so git can't set the default branch until that branch is fetched.
std::string why_no_default_branch(const std::string& root, bool is_shallow) {
  if (is_shallow) return clone_is_shallow;
  const bool has_origin = git("config remote.origin.url", root).exit == 0;
  return std::string("no default branch was found; to set it: ") +
         (has_origin ? "git remote set-branches origin '*' && git fetch origin && git remote set-head origin --auto"
                     : "git config init.defaultBranch NAME");
}

DefaultBase base_with_remark(const std::string& commit, const std::string& why) {
  const std::string name = short_commit(commit);
  return {name, fmt::format("only the commits after {} are judged: {}", name, why)};
}

}  // namespace

DefaultBase default_base(const std::string& root, bool is_changed) {
  const std::string head = git("rev-parse HEAD", root).output;
  const bool is_shallow = git("rev-parse --is-shallow-repository", root).output == "true";
  std::string why = why_no_default_branch(root, is_shallow);
  bool is_merged = false;
  std::vector<std::string> branches = candidate_branches(root);
  const Upstream upstream = upstream_of(root);
  std::optional<ForkPoint> fork_point = newest_fork_point(root, ci_target_refs(), head);
  if (!fork_point) {
    fork_point = newest_fork_point(root, branches, head);
    const auto upstream_fork =
        upstream.is_pushed_copy ? std::nullopt : newest_fork_point(root, {upstream.branch}, head);
    if (fork_point && upstream_fork && upstream_fork->ahead > 0 && upstream_fork->ahead < fork_point->ahead)
      return base_with_remark(upstream_fork->commit, "this branch tracks " + short_name(upstream_fork->branch));
  }
  if (fork_point) {
    const std::string name = short_name(fork_point->branch),
                      merged_commit = fork_point->ahead > 0 ? last_merged_commit(root, *fork_point) : head;
    if (merged_commit.empty()) return {short_commit(fork_point->commit), ""};
    if (merged_commit != head) return base_with_remark(merged_commit, name + " has its changes already");
    is_merged = true;
    why = fork_point->ahead > 0 ? name + " has the changes of this branch already" : "HEAD is already part of " + name;
    branches.clear();
  } else {
    for (const std::string& other : fallback_branches(root, upstream)) branches.push_back(other);
  }
  for (const std::string& branch : branches) {
    if (git("rev-parse --verify --quiet " + quoted(branch), root).exit != 0) continue;
    const ShellResult base = git("merge-base HEAD " + quoted(branch), root);
    const bool is_pushed_copy = upstream.is_pushed_copy && branch == upstream.branch;
    if (base.exit == 0 && base.output != head)
      return is_pushed_copy ? base_with_remark(base.output, why) : DefaultBase{short_commit(base.output), ""};
    if (is_pushed_copy) break;  // HEAD has been pushed, and has no further commits.
    is_merged = base.exit == 0;
    why = is_merged    ? fmt::format("HEAD is already part of {}", short_name(branch))
          : is_shallow ? clone_is_shallow
                       : fmt::format("HEAD has no commit in common with {}", short_name(branch));
    if (is_merged) break;
  }
  if (is_changed) return {"HEAD", is_merged ? "" : "only uncommitted changes are judged: " + why};
  // If the last commit only adds bench.toml, the user wants the commit before it judged.
  if (only_begins_to_measure(root, "HEAD") && git("rev-parse --verify --quiet HEAD~2", root).exit == 0)
    return {"HEAD~2", "only the last commit before bench.toml was added is judged: " + why};
  if (git("rev-parse --verify --quiet HEAD~1", root).exit == 0)
    return {"HEAD~1", "only the last commit is judged: " + why};
  throw Error(Exit::usage,
              fmt::format("nothing to compare HEAD with: it has no earlier commit{}",
                          is_shallow ? " in this shallow clone; fetch the rest: git fetch --unshallow" : ""),
              Setting::base);
}

}  // namespace harness
