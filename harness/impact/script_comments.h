// Compares the sources of a project's own benchmark script without their comments. No hook shows which files such a
// script only runs, so this goes by its command and its text, and in doubt the comments count.
#pragma once

#include <optional>
#include <set>
#include <string>

#include "harness/builds/manifest.h"
#include "harness/process/suite.h"

namespace harness {

// A script may get the text of a source by listing a folder, by reflection, or by a name that it doesn't import.
bool may_read_sources(const std::string& script);

// Whether a TypeScript file is the same in both versions once Node has removed its types. That takes Node 22.13.
bool differs_only_in_types(const std::string& file, const std::string& base_root, const std::string& head_root);

class ScriptComments {
 public:
  // `touched` has the files that the suite was seen to use, relative to the version's `root`.
  ScriptComments(const SuiteSpec& suite, std::string root, const std::set<std::string>& touched);

  // Returns the hash of a file without its comments, or nothing if they may matter.
  std::optional<std::string> hash_of(const std::string& file) const;

  // Hashes all files of the version. That's needed if the script runs too long to see which ones it uses.
  std::string hash_of_all(const Manifest& manifest) const;

 private:
  std::string root_;
  std::set<std::string> code_endings_;   // The command's interpreter runs such files, and nothing reads them as data.
  std::set<std::string> shell_scripts_;  // These are named by the command.
};

}  // namespace harness
