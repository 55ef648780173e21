// Stores the versions of an optimisation loop in the user's git repository. Each idea is saved as a commit under
// refs/swarmperf/ideas/, so nothing is ever lost. Each work tree has two refs of its own. refs/worktree/swarmperf/best
// is the version that its files are based on: the start of the loop, or the last version that was kept there.
// refs/worktree/swarmperf/head is the commit that was checked out at the last try.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/git/git.h"
#include "harness/git/ignored_files.h"

namespace referee {

struct SavedFiles {
  std::string commit, tree;
  std::vector<std::string> edited_submodules;  // submodules with uncommitted changes, which the commit lacks
  std::vector<std::string> left_out;           // files that git used to ignore, although it no longer does
};

// The start of a loop, and the version that a work tree is based on. An idea can't un-ignore a file that is ignored in
// either version.
struct LoopVersions {
  std::string start, based_on;
};

// A git command that is paused and waiting for the user, such as "a rebase", and the command that finishes it.
struct UnfinishedOperation {
  std::string name, finish;
};

// The error message for a replacement of files that didn't finish.
inline constexpr const char* half_replaced_message =
    "some of your files aren't those of the best version yet; to restore them: swarmperf try --apply";

class LoopRepository {
 public:
  // `folder` is any folder of the work tree. The files of the database `store` are never committed. Throws Error(usage)
  // if there is no repository or no commit.
  LoopRepository(const std::string& folder, std::string store);

  const std::string& root() const { return root_; }
  std::string head() const;    // the commit that is checked out
  std::string branch() const;  // "" if HEAD is detached
  std::string tree_of(const std::string& commit) const;
  bool has(const std::string& commit) const;
  bool is_ancestor(const std::string& commit, const std::string& later) const;  // also true if they're equal
  // Returns the text of a file, or nothing if the commit lacks it. `path` is relative to the root.
  std::optional<std::string> file_of(const std::string& commit, const std::string& path) const;

  // Saves the current files as a commit on top of HEAD and `loop.based_on`. The index and the files are unchanged.
  SavedFiles keep(const std::string& message, const LoopVersions& loop);

  std::string based_on() const;  // "" if no loop has run in this work tree
  void base_on(const std::string& commit);
  // Returns whether the branch contains neither the commit that was checked out at the last try nor any commit with the
  // same files as `best`. This happens after a rebase onto newer commits.
  bool was_rebased(const std::string& best) const;

  // Returns whether the first parent of `commit` is the checked-out commit.
  bool can_advance(const std::string& commit) const;
  // Moves the branch and HEAD to `commit`, whose files must already be in the work tree.
  void advance(const std::string& commit);
  // Returns the steps that `git commit` would perform here but advance() skips, such as "run your pre-commit hook".
  std::vector<std::string> skipped_commit_steps() const;
  // Replaces the files, which must match `from`, with those of the best version, including submodules. Ignored files
  // stay. Throws Error(usage) if files were changed in the meantime, or if a file that must stay is in the way.
  void replace(const std::string& from, const LoopVersions& loop);
  // Returns the files that the next idea would add, if nothing else differs from the checked-out commit.
  std::vector<std::string> new_files(const LoopVersions& loop) const;
  // Returns whether an earlier replace() was interrupted or failed before it had replaced all files.
  bool is_half_replaced() const;
  std::optional<UnfinishedOperation> unfinished_operation() const;

 private:
  std::string git(const std::string& arguments, const std::string& activity, const std::string& index = "") const;
  void reset_index(const std::string& commit, const std::string& activity);  // leaves the work tree alone
  harness::IgnoredFiles ignored_files(const LoopVersions& loop) const;
  // Adds all new files except ignored ones to the index that `environment` selects. Returns SavedFiles::left_out.
  std::vector<std::string> add_new_files(const LoopVersions& loop, const harness::Environment& environment);

  std::string root_, folder_, store_;  // folder_ is the git directory of this work tree
  harness::Environment author_;
};

// Returns the folder for the database that all work trees of a clone share: next to the main work tree's bench.toml, or
// inside the clone if it's bare. `project` is the folder of this work tree's bench.toml.
std::string shared_folder(const std::string& project);

}  // namespace referee
