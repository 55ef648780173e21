// Finds the files of a work tree that git ignored before the ignore rules were edited. These files may be secrets,
// notes or data that exist nowhere else, so an optimisation loop must neither commit nor remove them.
#pragma once

#include <set>
#include <string>
#include <vector>

namespace harness {

// Paths are relative to the root of the work tree. A nested repository's path ends with a slash, as git lists it.
class IgnoredFiles {
 public:
  // `git_folder` is the git directory of this work tree. The .gitignore files of all `commits` are applied.
  IgnoredFiles(std::string root, std::string git_folder, std::vector<std::string> commits);

  // Returns the `paths` that are ignored in one of the commits, or were recorded by the last call to remember().
  std::set<std::string> among(const std::vector<std::string>& paths) const;

  // Records the files that git ignores now, and `extra_files`. This covers rules that aren't in any commit, such as
  // those in .git/info/exclude.
  void remember(const std::vector<std::string>& extra_files) const;

 private:
  std::string root_, git_folder_;
  std::vector<std::string> commits_;
};

}  // namespace harness
