// Tells the files that define the benchmarks from the code under test. The old version decides, so that a change can't
// hide a file by editing it. docs/loops.md lists the rules.
#pragma once

#include <filesystem>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/config/loop_rules.h"
#include "harness/process/language.h"
#include "harness/versions/command_files.h"

namespace harness {

// Gives access to two versions. All paths start at the root of the repository.
struct ComparedFiles {
  std::string root;        // git searches this folder for the old version's benchmarks
  std::string old_commit;  // "" if the files in `root` are the old version
  std::set<std::string> old_files;
  std::function<std::string(const std::string&path)> old_text, new_text;  // "" for a file that doesn't exist
};

class BenchmarkFiles {
 public:
  // `project_folder` is the folder of bench.toml, relative to the root.
  BenchmarkFiles(ComparedFiles versions, std::filesystem::path project_folder, std::vector<SuiteCommand> suites);

  // Whether a file that differs between the versions belongs to a benchmark.
  bool includes(const std::string& path);
  // Whether a suite runs this script, and it may be the code under test, such as train.py.
  bool is_suite_script(const std::string& path) const { return suite_scripts_.contains(path); }
  bool is_in_old_version(const std::string& path) const { return versions_.old_files.contains(path); }
  // Adds the Makefile or package.json to `files` if the command runs a task that differs between the versions.
  void add_edited_task(const SimpleCommand& command, std::set<std::string>& files) const;

 private:
  bool starts_project_program(const std::string& script, const std::string& folder) const;
  void read_suite_command(const SuiteCommand& suite);
  std::set<std::string> files_with_marker(const Language& language, std::string_view marker) const;
  const std::set<std::string>& declaring_files(const Language& language, std::string_view marker);
  bool is_input_of_benchmark(const std::filesystem::path& path);

  const ComparedFiles versions_;
  const std::filesystem::path project_folder_;
  const std::vector<SuiteCommand> suites_;
  std::set<std::string> benchmark_files_, suite_scripts_;              // named by the commands in bench.toml
  std::map<std::string_view, std::set<std::string>> files_by_marker_;  // a cache for declaring_files()
  std::optional<std::string> benchmark_sources_;
};

// Returns whether a path contains one of the words. For example, "ParserBenchmark.java" and "parser_benchmark.cc" both
// contain "benchmark".
bool has_path_word(const std::string& path, const std::set<std::string>& words);
bool is_named_like_benchmark(const std::string& path);
bool is_named_like_test(const std::filesystem::path& path);
bool is_source_code(const std::filesystem::path& path);
bool is_documentation_or_log(const std::filesystem::path& path);

}  // namespace harness
