// Distinguishes the project's own source files from library files, using the paths that compilers and runtimes report.
#pragma once

#include <map>
#include <string>
#include <vector>

namespace harness {

class ProjectSources {
 public:
  // Without a repository, every file belongs to the project unless its path looks like a library's.
  ProjectSources() = default;
  // `root` is the folder of a version, and `tracked` has the paths of its files in git. The version was built in a
  // subfolder of `builds`.
  ProjectSources(std::string root, std::string builds, const std::vector<std::string>& tracked);

  // Returns the file's path in the repository, or "" if it isn't the project's.
  const std::string& path_of(const std::string& reported);
  // Returns the lines of a file of the repository.
  const std::vector<std::string>& lines_of(const std::string& path);
  std::vector<std::string> paths() const;

 private:
  std::string find_path(const std::string& reported) const;

  std::string root_, builds_;
  std::multimap<std::string, std::string> by_name_;  // the tracked paths, by file name
  std::map<std::string, std::string> paths_;
  std::map<std::string, std::vector<std::string>> lines_;
};

}  // namespace harness
