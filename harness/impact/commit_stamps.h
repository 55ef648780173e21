// Finds the files of a build that differ from commit to commit only because they name it. If a Python package takes its
// version from git, those are its dist-info folder, and the module into which the build writes the version.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>

#include "harness/builds/manifest.h"

namespace harness {

class CommitStamps {
 public:
  CommitStamps() = default;
  CommitStamps(const Manifest& manifest, const std::string& root);

  // Returns "lib/tiny-*.dist-info/RECORD" for "lib/tiny-1.1.dev2.dist-info/RECORD". Other paths stay as they are.
  std::string without_version(const std::string& path) const;
  // Takes the paths that a trial of any version has touched, and returns this version's stamped files among them.
  std::set<std::string> own_paths(const std::set<std::string>& paths) const;
  // Returns a hash of the file without its version, or nothing if it doesn't name the commit.
  std::optional<std::string> hash_of(const std::string& path) const;

 private:
  std::set<std::string> prefixes_;            // such as "lib/tiny-"
  std::map<std::string, std::string> paths_;  // by without_version()
  std::map<std::string, std::string> hashes_;
};

}  // namespace harness
