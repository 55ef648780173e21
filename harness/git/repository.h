// A git repository seen from outside: the user's work tree, index and .git are only read. A commit is checked out in
// the cache, with the filters and remotes of the user's clone, and gets a .git folder of its own.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/git/default_base.h"
#include "harness/git/git.h"
#include "harness/git/submodules.h"

namespace harness {

struct Checkout {
  std::string label;   // what the user called it, or "work tree"
  std::string commit;  // full hash; of a dirty tree, that of HEAD
  std::string tree;    // hash of what is built
  std::optional<std::int64_t> commit_time_s;
  bool dirty = false;
  std::vector<Submodule> submodules = {};
};

class Repository {
 public:
  // `folder` lies in the user's work tree, whose changes are counted without `store`, the database in use. Throws
  // Error(usage) where there is no repository or no commit, or `cache_folder` cannot be written.
  Repository(const std::string& folder, const std::string& cache_folder, std::string store);

  const std::string& root() const { return root_; }
  // Relative path from the root to the folder the repository was opened with; "" at the root.
  const std::string& inside() const { return inside_; }
  // Where what is kept of a build lies, and where refs are checked out; both for a key of 32 characters. The paths have
  // the same length, so that one can take the place of the other in an executable.
  std::string build_folder(const std::string& key) const { return own_ + "/copies/" + key; }
  std::string source_folder(const std::string& variant) const { return own_ + "/source/" + variant; }
  // Held by whoever builds refs of this repository.
  std::string lock_file() const { return own_ + "/lock"; }

  // What to build for a ref; "" is the work tree as it is now, with what is not committed (without ignored files
  // and what sources.h leaves out).
  Checkout resolve(const std::string& ref);
  // `what` with these files and folders as `other` has them. Paths or patterns of git, from the
  // folder the repository was opened with.
  Checkout with_files_of(const Checkout& what, const Checkout& other, const std::vector<std::string>& paths);
  // Returns `onto` with the changes from `before` to `after`. If both change the same lines, those of `after` win,
  // unless `skips_conflicts` is set.
  Checkout with_changes(const Checkout& onto, const Checkout& before, const Checkout& after,
                        bool skips_conflicts = false);
  // The settings that change files when git checks them out, or "". `git lfs install` writes such settings for all
  // clones. Builds depend on them.
  const std::string& conversions() const { return conversions_; }
  // What to compare with when nothing was given.
  DefaultBase default_base(bool ignores_uncommitted = false);
  // The newest tag in the history of `commit` that matches the pattern; "" where there is none.
  std::string newest_tag(const std::string& pattern, const std::string& commit);
  // The text of a file of that tree, by its path from the folder the repository was opened with; nothing where absent.
  std::optional<std::string> file_of(const Checkout& what, const std::string& path);
  // Whether any text that names one of these words differs between two trees, or a sub-module, which may hold such a
  // text.
  bool differ_in(const Checkout& base, const Checkout& head, const std::vector<std::string>& words);
  // Whether any text of a tree has one of these, also as a part of a word.
  bool mentions(const Checkout& what, const std::vector<std::string>& texts);
  // What a change does to sources of native code, as git's diff with whole files as context; "" where it changes so
  // many that no function of them says anything.
  std::string source_changes(const Checkout& base, const Checkout& head);
  // The diff, without context, of the files that match these git patterns, which are quoted for the shell. "" if it's
  // larger than 16 MiB.
  std::string additions(const Checkout& base, const Checkout& head, const std::string& patterns);
  // The diff of all files without context, for changed_lines.h. It ignores white space, and is "" if git fails.
  std::string line_changes(const Checkout& base, const Checkout& head, double most_s);
  // Text of such sources that name one of these words, one after the other.
  std::string sources_with(const Checkout& what, const std::vector<std::string>& words);
  // Returns the old and the new path of each file that git sees as moved, from the root.
  std::vector<std::pair<std::string, std::string>> moved_files(const Checkout& base, const Checkout& head);
  // The paths of all files of a tree, from the root.
  std::set<std::string> files_of(const Checkout& what);
  // Whether a tree has the content of `file` at a path from the root; nothing where it has no such path.
  std::optional<bool> has_content(const Checkout& what, const std::string& path, const std::string& file);
  // The oldest commit reachable from HEAD that has the file; "" where none has.
  std::string first_commit_with(const std::string& path);
  // Makes the source folder of the variant a checkout of that commit, with all submodules that the user has fetched.
  // Uncommitted changes are staged there. Ignored files of an earlier build stay, unless `afresh`. The caller has to
  // hold lock_file().
  void check_out(const Checkout& what, const std::string& variant, bool afresh);
  // Writes these tracked files again in a copy of such a checkout. It skips the paths that git doesn't know.
  void check_out_files(const std::string& folder, const std::vector<std::string>& paths);
  // Makes the git folders of a checkout with the same files describe this commit, and the current tags.
  void write_git_folders(const Checkout& what, const std::string& folder);
  // Returns the git folders of a checkout: its .git, and one for each submodule that isn't empty.
  static std::vector<std::string> git_folders(const Checkout& what, const std::string& folder);
  // Returns a hash of all that git can tell about a checkout besides its files.
  std::string git_state(const Checkout& what) const;

 private:
  std::string user_git(const std::string& arguments, const std::string& doing);
  void fill(const std::string& folder, const std::string& index, const std::string& tree, const Clone& clone,
            const std::string& doing);
  Checkout snapshot_work_tree();
  // A work tree of the user as it is now: that of the project, or of a submodule. `environment` lets git find its
  // repository, and write objects of our own.
  std::string tree_of_files(const std::string& root, Environment environment);
  // The same of a submodule as a commit, which the tree around it can name. Only our own objects have it.
  std::string commit_of_files(const std::string& submodule);

  std::string root_, inside_, own_, store_, conversions_;
  std::string objects_;  // our own, for what git writes
  Clone clone_;          // around root_
};

}  // namespace harness
