#include "harness/optimise/loop_repository.h"

#include <fmt/format.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <set>
#include <sstream>
#include <utility>

#include "harness/git/checked_git.h"
#include "harness/git/sources.h"
#include "harness/git/submodules.h"
#include "harness/model/model.h"
#include "harness/support/error.h"

namespace referee {
namespace {

namespace fs = std::filesystem;
using harness::Environment;
using harness::Error;
using harness::Exit;
using harness::quoted;
using harness::ShellResult;

constexpr const char* best_ref = "refs/worktree/swarmperf/best";
constexpr const char* last_head_ref = "refs/worktree/swarmperf/head";
constexpr const char* replacement_ref = "refs/worktree/swarmperf/replaced";  // the index during replace()
constexpr const char* saving_activity = "keeping your files";

// Returns a default identity if the user hasn't configured one in git, so that commits still work.
Environment fallback_author(const std::string& root) {
  if (harness::git("var GIT_COMMITTER_IDENT", root).exit == 0) return {};
  return {{"GIT_AUTHOR_NAME", "swarmperf"},
          {"GIT_AUTHOR_EMAIL", "swarmperf@localhost"},
          {"GIT_COMMITTER_NAME", "swarmperf"},
          {"GIT_COMMITTER_EMAIL", "swarmperf@localhost"}};
}

// A file that differs between two commits, parsed from git's raw diff.
struct Difference {
  std::string before, after, path;
  bool is_submodule = false;
};

// Returns the differences of one kind: A for added files, D for deleted ones, M for modified ones, and T for those
// whose type changed.
std::vector<Difference> differences(const std::string& root, char kind, const std::string& from,
                                    const std::string& to) {
  const std::string diff = harness::checked_git(
      fmt::format("diff-tree -r -z --no-renames --ignore-submodules=none --diff-filter={} {} {}", kind, from, to), root,
      "comparing versions");
  std::vector<Difference> found;
  std::istringstream all(diff);  // ":100644 100644 BEFORE NOW M", NUL, path, NUL
  for (std::string header, path; std::getline(all, header, '\0') && std::getline(all, path, '\0');) {
    std::string mode_before, mode_after, before, after;
    std::istringstream(header) >> mode_before >> mode_after >> before >> after;
    found.push_back({before, after, path, mode_after == "160000"});
  }
  return found;
}

// Git doesn't check out submodules itself, so without this the next idea would include their new commits.
void replace_submodules(const std::string& root, const std::string& from, const std::string& to) {
  for (const Difference& difference : differences(root, 'M', from, to)) {
    const std::string folder = root + "/" + difference.path;
    if (!difference.is_submodule || !fs::exists(folder + "/.git")) continue;
    // Keep the idea's commit reachable, because no other ref may point to it after the checkout.
    harness::git(fmt::format("update-ref refs/swarmperf/ideas/{0} {0}", difference.before), folder);
    if (harness::git("checkout --quiet --detach " + difference.after, folder).exit != 0) {
      throw Error(Exit::usage,
                  fmt::format("submodule {} can't go back to commit {}, because you changed files there; commit them "
                              "first: git -C {} commit -a",
                              difference.path, harness::short_commit(difference.after), quoted(folder)));
    }
    replace_submodules(folder, difference.before, difference.after);
  }
}

// Git creates only an empty folder for a submodule that `from` lacks. The submodule's clone still exists, so nothing is
// fetched.
void restore_missing_submodules(const std::string& root, const std::string& from, const std::string& to) {
  for (const Difference& difference : differences(root, 'A', from, to)) {
    if (difference.is_submodule && !fs::exists(root + "/" + difference.path + "/.git")) {
      harness::git("-c protocol.allow=never submodule --quiet update --init --recursive -- " + quoted(difference.path),
                   root);
    }
  }
}

// Updates the index file that `environment` selects.
void update_index(const std::string& options, const std::vector<std::string>& paths, const std::string& root,
                  const std::string& activity, const Environment& environment = {}) {
  if (paths.empty()) return;
  harness::checked_output(harness::git_with_paths("update-index " + options + " -z --stdin", paths, root, environment),
                          root, activity);
}

// Returns the first part of `path` that isn't a real folder, or `path` itself. No link is followed.
std::string first_non_folder(const fs::path& root, const std::string& path) {
  std::size_t slash = path.find('/');
  while (slash != std::string::npos && fs::is_directory(fs::symlink_status(root / path.substr(0, slash))))
    slash = path.find('/', slash + 1);
  return path.substr(0, slash);
}

// Throws if restoring `needed` would destroy a file. Git silently removes ignored files that are in its way: a file in
// place of a folder, or a folder in place of a file. Only the files in `removed` may be deleted.
void check_nothing_in_the_way(const fs::path& root, const Difference& needed, const std::set<std::string>& removed) {
  const auto refuse_unless_removed = [&](const std::string& path) {
    if (removed.contains(path)) return;
    throw Error(Exit::usage, fmt::format("the idea isn't kept, but {} can't be restored, because {} is in its way, and "
                                         "git has no copy of that; move it elsewhere, then: swarmperf try --apply",
                                         needed.path, path));
  };
  const std::string blocker = first_non_folder(root, needed.path);
  const fs::file_status status = fs::symlink_status(root / blocker);
  if (blocker != needed.path) {
    if (fs::exists(status)) refuse_unless_removed(blocker);
  } else if (fs::is_directory(status) && !needed.is_submodule) {
    for (const fs::directory_entry& entry : fs::recursive_directory_iterator(root / blocker)) {
      if (!fs::is_directory(entry.symlink_status())) refuse_unless_removed(entry.path().lexically_relative(root));
    }
  }
}

// Returns whether the work tree already has a file, or the submodule, at that path.
bool is_present(const fs::path& root, const Difference& needed) {
  if (first_non_folder(root, needed.path) != needed.path) return false;
  const fs::file_status status = fs::symlink_status(root / needed.path);
  return fs::exists(status) && fs::is_directory(status) == needed.is_submodule;
}

}  // namespace

LoopRepository::LoopRepository(const std::string& folder, std::string store) : store_(std::move(store)) {
  const ShellResult top = harness::git("rev-parse --show-toplevel", folder);
  if (top.exit != 0) {
    throw Error(Exit::usage, fmt::format("no git repository is here: {}; try keeps every idea in one: git init",
                                         harness::git_reason(top)));
  }
  root_ = top.output;
  author_ = fallback_author(root_);
  folder_ = git("rev-parse --absolute-git-dir", "looking for the repository");
  if (harness::git("rev-parse --verify --quiet HEAD", root_).exit != 0)
    throw Error(Exit::usage, fmt::format("repository {} has no commit yet; commit the program as it is first", root_));
}

std::string LoopRepository::git(const std::string& arguments, const std::string& activity,
                                const std::string& index) const {
  Environment environment = author_;
  if (!index.empty()) environment["GIT_INDEX_FILE"] = index;
  return harness::checked_git(arguments, root_, activity, environment);
}

std::string LoopRepository::head() const { return git("rev-parse HEAD", "looking for your commit"); }

std::string LoopRepository::branch() const { return harness::git("symbolic-ref --quiet --short HEAD", root_).output; }

std::string LoopRepository::tree_of(const std::string& commit) const {
  return git("rev-parse " + quoted(commit + "^{tree}"), "reading " + commit);
}

bool LoopRepository::has(const std::string& commit) const {
  return harness::git("cat-file -e " + quoted(commit + "^{commit}"), root_).exit == 0;
}

bool LoopRepository::is_ancestor(const std::string& commit, const std::string& later) const {
  return commit == later ||
         harness::git("merge-base --is-ancestor " + quoted(commit) + " " + quoted(later), root_).exit == 0;
}

std::optional<std::string> LoopRepository::file_of(const std::string& commit, const std::string& path) const {
  const std::string name = quoted(commit + ":" + path);
  if (harness::git("cat-file -t " + name, root_).output != "blob") return std::nullopt;
  return git("cat-file blob " + name, "reading " + path);
}

harness::IgnoredFiles LoopRepository::ignored_files(const LoopVersions& loop) const {
  return {root_, folder_, {loop.start, loop.based_on, head()}};
}

std::vector<std::string> LoopRepository::add_new_files(const LoopVersions& loop, const Environment& environment) {
  const auto git_paths = [&](const std::string& arguments) {
    return harness::split_at_nul(harness::checked_git(arguments, root_, saving_activity, environment));
  };
  std::vector<std::string> paths =
      git_paths("ls-files -z --others --exclude-standard -- " + harness::only_sources(root_, store_, environment));
  // After the ignore rules are edited, `git add --all` may stage formerly ignored files by accident, so check staged
  // files too. Files added with `git add --force` are deliberate, and are kept.
  const std::vector<std::string> staged = git_paths("diff-index --cached -z --name-only --diff-filter=A HEAD");
  if (!staged.empty()) {
    std::set<std::string> unforced(staged.begin(), staged.end());
    for (const std::string& path : git_paths("ls-files -z --cached --ignored --exclude-standard")) unforced.erase(path);
    for (const std::string& path : unforced)
      paths.push_back(fs::is_directory(fs::symlink_status(root_ + "/" + path)) ? path + "/" : path);
  }
  const harness::IgnoredFiles rules = ignored_files(loop);
  std::set<std::string> ignored = rules.among(paths);
  if (!ignored.empty()) {
    for (const std::string& path : git_paths("ls-tree -r -z --name-only " + loop.based_on)) ignored.erase(path);
  }
  std::vector<std::string> added, removed;
  for (const std::string& path : paths)
    (ignored.contains(path) ? removed : added).push_back(path.substr(0, path.size() - (path.ends_with('/') ? 1 : 0)));
  update_index("--force-remove", removed, root_, saving_activity, environment);
  update_index("--add --remove --replace", added, root_, saving_activity, environment);
  std::vector<std::string> left_out(ignored.begin(), ignored.end());
  rules.remember(left_out);
  return left_out;
}

SavedFiles LoopRepository::keep(const std::string& message, const LoopVersions& loop) {
  const std::string activity = saving_activity, head = this->head(), &based_on = loop.based_on;
  const struct Index {
    std::string path;
    ~Index() {
      std::error_code ignored_error;
      fs::remove(path, ignored_error);
    }
  } index{fmt::format("{}/swarmperf-index-{}", folder_, getpid())};
  const Environment environment = {{"GIT_INDEX_FILE", index.path}};
  harness::checked_output(harness::add_tracked_sources(root_, store_, based_on, environment), root_, activity);
  SavedFiles files;
  files.left_out = add_new_files(loop, environment);
  files.edited_submodules = harness::edited_submodules(root_, environment);
  files.tree = git("write-tree", activity, index.path);
  std::string parents = "-p " + head;
  if (!is_ancestor(based_on, head)) parents += " -p " + based_on;
  files.commit = git(fmt::format("commit-tree {} {} -m {}", files.tree, parents, quoted(message)), activity);
  git(fmt::format("update-ref refs/swarmperf/ideas/{0} {0}", files.commit), activity);
  git(fmt::format("update-ref {} {}", last_head_ref, head), activity);
  return files;
}

std::string LoopRepository::based_on() const {
  return harness::git(fmt::format("rev-parse --verify --quiet {}", best_ref), root_).output;
}

void LoopRepository::base_on(const std::string& commit) {
  git(fmt::format("update-ref {} {}", best_ref, commit), "noting the best version");
}

bool LoopRepository::was_rebased(const std::string& best) const {
  const std::string head = this->head();
  const std::string last = harness::git(fmt::format("rev-parse --verify --quiet {}", last_head_ref), root_).output;
  if (last.empty() || is_ancestor(last, head) || is_ancestor(best, head)) return false;
  // An amended commit has the same parents as before. Rewording or squashing commits doesn't change the tree.
  const auto parents = [&](const std::string& commit) {
    return git("show --no-patch --format=%P " + commit, "looking at your branch");
  };
  if (parents(last) == parents(head)) return false;
  const ShellResult trees =
      harness::git(fmt::format("log --format=%T {}..{}", best, head), root_, {}, 3600, harness::Command::Keep::whole);
  return trees.output.find(tree_of(best)) == std::string::npos;
}

void LoopRepository::reset_index(const std::string& commit, const std::string& activity) {
  // Without --reset, the index would forget which files a sparse checkout omits, and they'd count as deleted.
  git("read-tree --reset " + commit, activity);
  harness::git("update-index -q --refresh", root_);
}

bool LoopRepository::can_advance(const std::string& commit) const {
  return harness::git("rev-parse --verify --quiet " + quoted(commit + "^1"), root_).output == head();
}

void LoopRepository::advance(const std::string& commit) {
  const std::string activity = "committing what was kept";
  if (!can_advance(commit)) {
    throw Error(Exit::usage,
                "the idea is kept, but your branch has a new commit, so add it yourself: git add --all && git commit");
  }
  std::string added = commit;
  try {
    // An idea's second parent records which version it improves. The user's branch only gets its files.
    if (has(commit + "^2")) {
      const std::string message = git("show --no-patch --format=%B " + commit, activity);
      added = git(fmt::format("commit-tree {0}^{{tree}} -p {0}^1 -m {1}", commit, quoted(message)), activity);
    }
    // Update the index first. An interruption before HEAD moves then leaves the idea staged, not its revert.
    reset_index(added, activity);
    git(fmt::format("update-ref -m 'swarmperf try' HEAD {0} {0}^1", added), activity);
  } catch (const Error& error) {
    throw Error(error.exit, fmt::format("{}; the idea is kept, but not committed; to commit it: swarmperf try --apply",
                                        error.what()));
  }
  git(fmt::format("update-ref {} {}", last_head_ref, added), activity);
}

std::vector<std::string> LoopRepository::skipped_commit_steps() const {
  std::vector<std::string> steps;
  // harness::git() overrides core.hooksPath, so it can't be used to find the user's hooks.
  const fs::path hooks = fs::path(root_) / harness::shell("git rev-parse --git-path hooks", root_).output;
  for (const char* hook : {"pre-commit", "prepare-commit-msg", "commit-msg", "post-commit"}) {
    if (access((hooks / hook).c_str(), X_OK) == 0) steps.push_back(fmt::format("run your {} hook", hook));
  }
  if (harness::git("config --bool commit.gpgsign", root_).output == "true") steps.emplace_back("sign the commit");
  return steps;
}

void LoopRepository::replace(const std::string& from, const LoopVersions& loop) {
  const std::string activity = "restoring the best version", &to = loop.based_on;
  // An idea contains ignored files only if they were committed or added by force. Such files stay in the work tree.
  std::vector<std::string> added;
  for (const Difference& difference : differences(root_, 'D', from, to)) added.push_back(difference.path);
  const std::set<std::string> ignored = ignored_files(loop).among(added);
  std::set<std::string> removed(added.begin(), added.end());
  for (const std::string& path : ignored) removed.erase(path);
  const std::vector<Difference> missing = differences(root_, 'A', from, to);
  for (const Difference& difference : missing) check_nothing_in_the_way(root_, difference, removed);
  for (const Difference& difference : differences(root_, 'T', from, to))
    check_nothing_in_the_way(root_, difference, removed);
  ShellResult dry_run;
  try {
    // Pretend that `from` is checked out, so that git changes only the files that differ, and never one that was edited
    // since.
    reset_index(from, activity);
    update_index("--force-remove", {ignored.begin(), ignored.end()}, root_, activity);
    // Don't overwrite files that exist but aren't in `from`. They were ignored, so no idea's commit has a copy.
    for (const Difference& difference : missing) {
      if (is_present(root_, difference))
        git(fmt::format("reset --quiet {} -- {}", to, quoted(":(top,literal)" + difference.path)), activity);
    }
    const std::string replaced = git("write-tree", activity),
                      merge_arguments = fmt::format("-m -u {} {}", replaced, to);
    git(fmt::format("update-ref {} {}", replacement_ref, replaced), activity);
    dry_run = harness::git("read-tree --dry-run " + merge_arguments, root_);
    if (dry_run.exit == 0) {
      replace_submodules(root_, from, to);
      git("read-tree " + merge_arguments, activity);
      restore_missing_submodules(root_, from, to);
    }
    reset_index("HEAD", activity);
    git(fmt::format("update-ref -d {}", replacement_ref), activity);
  } catch (const Error& error) {
    throw Error(error.exit, fmt::format("{}; {}", error.what(), half_replaced_message));
  }
  if (dry_run.exit != 0) {
    throw Error(Exit::usage, fmt::format("your files changed meanwhile, so they stay as they are: {}",
                                         harness::git_reason(dry_run)));
  }
}

std::vector<std::string> LoopRepository::new_files(const LoopVersions& loop) const {
  std::vector<std::string> paths = harness::only_new_files(root_, store_);
  const std::set<std::string> ignored = ignored_files(loop).among(paths);
  std::erase_if(paths, [&](const std::string& path) { return ignored.contains(path); });
  return paths;
}

bool LoopRepository::is_half_replaced() const {
  const ShellResult from =
      harness::git("rev-parse --verify --quiet " + quoted(fmt::format("{}^{{tree}}", replacement_ref)), root_);
  // The index holds the old files until replace() finishes. If the index has changed since, assume that the user has
  // already cleaned up.
  return from.exit == 0 && harness::git("write-tree", root_).output == from.output;
}

std::optional<UnfinishedOperation> LoopRepository::unfinished_operation() const {
  const auto has_file = [&](const char* name) { return fs::exists(fs::path(folder_) / name); };
  const auto has_ref = [&](const std::string& name) {
    return harness::git("rev-parse --verify --quiet " + name, root_).exit == 0;
  };
  // Check for a rebase first, because a rebase itself merges and cherry-picks commits.
  if (has_file("rebase-apply/applying")) return UnfinishedOperation{"git am", "git am --continue"};
  if (has_file("rebase-apply") || has_file("rebase-merge"))
    return UnfinishedOperation{"a rebase", "git rebase --continue"};
  if (has_ref("MERGE_HEAD")) return UnfinishedOperation{"a merge", "git commit --no-edit"};
  // Between two commits of a series, only git's to-do list shows that the series isn't finished.
  std::string next;
  std::ifstream(folder_ + "/sequencer/todo") >> next;
  if (next == "revert" || has_ref("REVERT_HEAD")) return UnfinishedOperation{"a revert", "git revert --continue"};
  if (!next.empty() || has_ref("CHERRY_PICK_HEAD"))
    return UnfinishedOperation{"a cherry-pick", "git cherry-pick --continue"};
  if (has_file("BISECT_LOG")) return UnfinishedOperation{"git bisect", "git bisect reset"};
  return std::nullopt;
}

std::string shared_folder(const std::string& project) {
  const ShellResult common = harness::git("rev-parse --git-common-dir", project);
  const ShellResult top = harness::git("rev-parse --show-toplevel", project);
  if (common.exit != 0 || top.exit != 0) return project;
  std::error_code error;
  const fs::path clone = fs::weakly_canonical(fs::path(project) / common.output, error);
  if (error) return project;
  const bool has_main_work_tree = clone.filename() == ".git";
  // A submodule's git directory isn't bare, and doesn't record where its main work tree is.
  const auto is_bare = [&] {
    const std::string arguments = "--git-dir " + quoted(clone.string()) + " rev-parse --is-bare-repository";
    return harness::git(arguments, project).output == "true";
  };
  if (!has_main_work_tree && !is_bare()) return project;
  const fs::path project_subfolder = fs::relative(fs::canonical(project), fs::canonical(top.output), error);
  fs::path folder = has_main_work_tree ? clone.parent_path() : clone / "swarmperf";
  if (project_subfolder != ".") folder /= project_subfolder;
  if (!has_main_work_tree) fs::create_directories(folder, error);
  return fs::is_directory(folder, error) ? folder.string() : project;
}

}  // namespace referee
