// Determines which files of a build each suite may read. A file that only another suite uses can't affect a benchmark.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/versions/version_pair.h"

namespace harness {

// A build that swarmperf didn't make: its folder, and the files in it that the suites need ([build] artefacts).
struct InPlaceBuild {
  std::string root = {};
  std::vector<std::string> artefacts = {};
};

class SuiteFiles {
 public:
  // Without `in_place`, the version is a build of a commit, whose folder holds everything that its suites need.
  explicit SuiteFiles(const Version& version, const InPlaceBuild& in_place = {});

  // Whether the build folder exists.
  bool are_known() const { return !folder_.empty(); }
  // Returns the path within the build of the program that a suite starts, or "" if it's an interpreter or installed.
  std::string program_of(const SuiteSpec& suite) const;
  bool is_machine_code(const std::string& file);
  // Returns the paths of all files that a suite may read, other than its program.
  const std::vector<std::string>& read_by(const SuiteSpec& suite);
  const std::string& hash_of(const std::string& file);
  // Hashes a file that Node runs. It ignores JavaScript and TypeScript comments (source/comments.h),
  // and the fields of package.json that are meant for people and package managers, such as "scripts".
  const std::string& hash_for_node(const std::string& file);
  // Hashes a file by the rules of the suite's language, or like hash_of() if the language has none for this file.
  const std::string& hash_for(SuiteKind kind, const std::string& file);
  // Whether the command may run scripts of package.json, as "npm run bench" does.
  static bool may_run_package_scripts(const SuiteSpec& suite);
  // Whether the file is one of the project's scripts, and may load package.json as data.
  bool names_package(const std::string& file);
  // Whether the file is one of the project's own scripts (not a package's), and may read files as text. If so, comments
  // in those files count as changes.
  bool reads_text(const std::string& file);
  // Whether the file is one of the project's own scripts, and may pass the name of a source to a package.
  bool names_sources(const std::string& file);
  const std::string& folder() const { return folder_; }
  // Whether a script suite may load this module for all of its benchmarks.
  bool may_host_load(const SuiteSpec& suite, const std::string& module);

 private:
  static bool is_own_script(const std::string& file);
  bool may_read(const SuiteSpec& suite, const std::string& file);
  bool may_use_module(const std::string& program, const std::string& file);
  const std::string& text_of(const std::string& file);

  struct Uses {
    bool lists_all = false, lists_folders = false, modules = false, scripts = false;
  };

  std::string folder_;              // the build folder
  std::string inside_;              // the subfolder in which suites are started
  std::set<std::string> files_;     // relative to folder_
  std::set<std::string> programs_;  // the files that suites start
  bool starts_others_ = false;      // whether a suite starts some other program, such as an interpreter
  std::map<std::string, std::string> hashes_, hashes_by_language_, hashes_for_node_, texts_;
  std::map<std::string, bool> reads_text_;
  std::map<std::string, Uses> uses_;                                   // by program or library
  std::map<std::vector<std::string>, std::vector<std::string>> read_;  // by the command of the suite
  // the modules that the host may load; nullopt means all
  std::map<std::vector<std::string>, std::optional<std::set<std::string>>> modules_;
};

// Whether the text contains the whole file name, in quotes or after a slash: "bench" or /bench, but not /bench.cpp or
// workbench.
bool names_file(const std::string& text, const std::string& name);

// Matches "libparse.so" and "libparse.so.1.2".
bool is_library(const std::string& path);
bool is_module(const std::string& path);
bool is_script(const std::string& path);

}  // namespace harness
