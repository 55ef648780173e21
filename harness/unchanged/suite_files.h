// Which files of a build may its suites read? One that only another suite can use says nothing of a benchmark.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/sides/sides.h"

namespace harness {

// Of a build that we did not make: the folder that it lies in, and what of it its suites need ([build] artefacts).
struct InPlace {
  std::string root = {};
  std::vector<std::string> artefacts = {};
};

class SuiteFiles {
 public:
  // Of a build of a ref, whose folder holds all that its suites need; or of one in place.
  explicit SuiteFiles(const Version& version, const InPlace& place = {});

  // Whether that folder is there.
  bool are_known() const { return !folder_.empty(); }
  // The path in it of the program that a suite starts; "" where that is an interpreter, or is installed.
  std::string program_of(const SuiteSpec& suite) const;
  bool is_machine_code(const std::string& file);
  // All that a suite may read beside its program, by path.
  const std::vector<std::string>& read_by(const SuiteSpec& suite);
  const std::string& hash_of(const std::string& file);
  // The same for a file that Node runs: comments of JavaScript and TypeScript don't count (comment_lines.h), nor what
  // package.json has for people and package managers, such as scripts.
  const std::string& hash_for_node(const std::string& file);
  // The same for a file on the class path of Java (java_code.h).
  const std::string& hash_for_java(const std::string& file);
  // Whether the command may run scripts of package.json, as "npm run bench" does.
  static bool may_run_package_scripts(const SuiteSpec& suite);
  // Whether it's a script of the project that may load package.json as data.
  bool names_package(const std::string& file);
  // Whether a script of the project, not of a package, may read files as text: then their comments are data.
  bool reads_text(const std::string& file);
  const std::string& folder() const { return folder_; }
  // Whether a suite that is no machine code may load this module for any of its benchmarks.
  bool may_host_load(const SuiteSpec& suite, const std::string& module);

 private:
  static bool is_own_script(const std::string& file);
  bool may_read(const SuiteSpec& suite, const std::string& file);
  bool may_use_module(const std::string& program, const std::string& file);
  const std::string& text_of(const std::string& file);

  struct Uses {
    bool lists_all = false, lists_folders = false, modules = false, scripts = false;
  };

  std::string folder_;              // of the build
  std::string inside_;              // the folder in it where suites are started
  std::set<std::string> files_;     // by path from the first
  std::set<std::string> programs_;  // those of them that suites start
  bool starts_others_ = false;      // whether a suite starts a program that isn't among them, such as an interpreter
  std::map<std::string, std::string> hashes_, hashes_for_java_, hashes_for_node_, texts_;
  std::map<std::string, bool> reads_text_;
  std::map<std::string, Uses> uses_;                                                  // by program or library
  std::map<std::vector<std::string>, std::vector<std::string>> read_;                 // by the command of the suite
  std::map<std::vector<std::string>, std::optional<std::set<std::string>>> modules_;  // of its host; nothing: all
};

// Whether the text has a file's name by itself, in quotes or after a slash: "bench" or /bench, but not /bench.cpp or
// workbench.
bool names_file(const std::string& text, const std::string& name);

// "libparse.so" or "libparse.so.1.2".
bool is_library(const std::string& path);
bool is_module(const std::string& path);
bool is_script(const std::string& path);

}  // namespace harness
