// Finds the files of a work tree that git ignored before somebody edited the rules. They may be secrets, notes or data
// that exist nowhere else, so an optimisation loop must neither commit nor remove them.
#pragma once

#include <set>
#include <string>
#include <vector>

namespace harness {

// Paths are relative to the root of the work tree. A nested repository's path ends with a slash, as git lists it.
class IgnoredFiles {
 public:
  // `git_folder` is the git directory of this work tree. The .gitignore files of each of the `commits` count.
  IgnoredFiles(std::string root, std::string git_folder, std::vector<std::string> commits);

  // Returns those of the paths that one of the commits ignores, or that the last remember() recorded.
  std::set<std::string> among(const std::vector<std::string>& paths) const;

  // Records the files that git ignores now, and `extra_files`. This covers rules that aren't in any commit, such as
  // those in .git/info/exclude.
  void remember(const std::vector<std::string>& extra_files) const;

 private:
  std::string root_, git_folder_;
  std::vector<std::string> commits_;
};

}  // namespace harness
