// The versions of a loop, in the user's repository: each idea is kept as a commit under refs/swarmperf/ideas/, so that
// nothing is ever lost. What the files of a work tree are based on, the start of the loop or the last version that was
// kept there, is the ref refs/worktree/swarmperf/best, which each work tree has for itself. So is .../head, the commit
// that was checked out at the last try.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/refs/git.h"
#include "harness/refs/ignored_files.h"

namespace referee {

struct Files {
  std::string commit, tree;
  std::vector<std::string> edited_submodules;  // whose changes they lack, since nobody committed them there
  std::vector<std::string> left_out;           // because git ignored them before, although it no longer does
};

// The versions of a loop that a work tree goes by. An idea can't make git see a file that one of them ignores.
struct LoopVersions {
  std::string start, based_on;
};

// A git command that has stopped for the user, such as "a rebase", and the command that finishes it.
struct UnfinishedOperation {
  std::string name, finish;
};

// What to say if a replacement of files didn't finish.
inline constexpr const char* half_replaced =
    "some of your files aren't those of the best version yet; to restore them: swarmperf try --apply";

class Versions {
 public:
  // `folder` lies in the work tree; what belongs to `store` is left out. Throws Error(usage) without a repository or a
  // commit.
  Versions(const std::string& folder, std::string store);

  const std::string& root() const { return root_; }
  std::string head() const;    // the commit that is checked out
  std::string branch() const;  // "" if it has none
  std::string tree_of(const std::string& commit) const;
  bool has(const std::string& commit) const;
  bool is_in(const std::string& commit, const std::string& later) const;  // as an ancestor, or itself
  // Returns the text of a file, or nothing if the commit lacks it. `path` is relative to the root.
  std::optional<std::string> file_of(const std::string& commit, const std::string& path) const;

  // Keeps the files as they are as a commit on top of HEAD and of what they are based on. Index and files stay.
  Files keep(const std::string& message, const LoopVersions& loop);

  std::string based_on() const;  // "" if no loop was here yet
  void base_on(const std::string& commit);
  // Whether the branch no longer has the commit that was checked out at the last try, nor any commit with the files of
  // `best`, as after a rebase onto newer commits.
  bool was_rebased(const std::string& best) const;

  // Whether `commit` was made on top of the one that is checked out.
  bool can_advance(const std::string& commit) const;
  // Makes the branch, and so HEAD, that commit, whose files are already here.
  void advance(const std::string& commit);
  // Returns what `git commit` would do here and advance() doesn't, such as "run your pre-commit hook".
  std::vector<std::string> skipped_commit_steps() const;
  // Makes the files, which are those of `from`, those of the best version, with the commits of submodules. Ignored
  // files stay. Throws Error(usage) if files were changed since, or if one that has to stay is in the way.
  void replace(const std::string& from, const LoopVersions& loop);
  // Files that the next idea would add, if nothing else differs from the commit that is checked out.
  std::vector<std::string> new_files(const LoopVersions& loop) const;
  // Whether an earlier replace() was stopped, or failed, before all files were replaced.
  bool is_half_replaced() const;
  std::optional<UnfinishedOperation> unfinished_operation() const;

 private:
  std::string git(const std::string& arguments, const std::string& doing, const std::string& index = "") const;
  void take_index(const std::string& commit, const std::string& doing);  // its files, but none is written
  harness::IgnoredFiles ignored_files(const LoopVersions& loop) const;
  // Adds the new files to the index that `environment` names, except for ignored ones. Returns Files::left_out.
  std::vector<std::string> add_new_files(const LoopVersions& loop, const harness::Environment& environment);

  std::string root_, folder_, store_;  // folder_: what git keeps of this work tree
  harness::Environment author_;
};

// Where the database is that all work trees of a clone share: beside the bench.toml of the first one, or in the clone
// if that is bare and has no first one. `project` is the folder of the bench.toml here.
std::string shared_folder(const std::string& project);

}  // namespace referee
