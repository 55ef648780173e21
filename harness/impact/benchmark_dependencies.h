// Hashes everything in a build that a benchmark's result can depend on: the code that it runs, and the files that its
// suite reads. If all hashes of two builds agree, the builds run the same machine code on the same data.
//
// Under Node and Chromium, a benchmark of harness/bench that is declared in C++ depends on the suite's scripts and on
// the WebAssembly module that has its source; a benchmark declared in JavaScript depends on all scripts and modules.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "harness/impact/commit_stamps.h"
#include "harness/impact/reachability.h"
#include "harness/impact/script_dependencies.h"
#include "harness/impact/suite_files.h"
#include "harness/pairing/launcher.h"
#include "harness/versions/version_pair.h"

namespace harness {

struct Footprint;

struct CodeInput {
  // the message to show if this input differs; "" for code, whose changed functions are shown instead
  std::string doubt;
  std::string hash;
  bool is_in_program = false;                     // The input is ignored if the whole executable is identical.
  std::string file = {};                          // the file that the benchmark touches, if it's known
  std::string text = {};                          // hash of the whole file, if `hash` leaves its comments out
  std::optional<std::string> listed_folder = {};  // set if the input is the list of names in this folder
};

struct ReachedCode {
  std::string program;  // path of the executable or module within the build
  const Reachability* reach;
  std::vector<std::uint32_t> beginnings;
};

struct BenchmarkCode {
  std::vector<CodeInput> inputs = {};            // the most informative first
  std::string program = {};                      // hash of the whole executable; "" if the suite starts an interpreter
  std::vector<ReachedCode> reached = {};         // empty if the code couldn't be analysed
  const ExecutedFunctions* functions = nullptr;  // JavaScript and Python: the functions run by its part of the suite
};

class BuildCode {
 public:
  explicit BuildCode(const Version& version, const InPlaceBuild& in_place = {});

  // Whether the build folder exists. Without it, nothing can be analysed.
  bool is_known() const { return files_.are_known(); }
  const std::string& folder() const { return files_.folder(); }
  // Runs a brief trial if this is a commit, and the benchmark has had none.
  BenchmarkCode of(const Arm& arm, const Benchmark& benchmark);
  // For a commit, takes the files that the benchmark touches from these trials, of this version and of another one.
  BenchmarkCode of(const Arm& arm, const Benchmark& benchmark, const Footprint& own, const Footprint& other);
  // Returns nullptr unless this is a commit that swarmperf built.
  Footprints* footprints() const { return footprints_.get(); }
  const ExecutedFunctions& functions_of(const Footprint& footprint);
  // Returns a single hash of all inputs and the installed toolchain, or "" if the build can't be analysed.
  std::string identity(const Arm& arm, const Benchmark& benchmark);
  // The same, if the benchmark touches the files of this footprint.
  std::string identity(const Arm& arm, const Benchmark& benchmark, const Footprint& footprint);
  // Whether both builds are of commits, and their files at this path are identical.
  bool has_same_file(const BuildCode& other, const std::string& path) const;
  // Returns a path in the folder that only one of two commits has, or that has another type in each.
  std::string first_other_entry(const BuildCode& other, const std::string& folder) const;

 private:
  std::string identity(const BenchmarkCode& code);

  struct Program {
    std::string obstacle;
    std::string link_flags;
    std::map<std::string, std::string> libraries;  // hashes of the project's libraries as built, by path
    std::unique_ptr<Reachability> reach;
    std::map<std::vector<std::uint32_t>, std::string> identities;  // by a benchmark's entry points
  };
  Program& program(const std::string& file);
  void add_touched(const Arm& arm, const Footprint& footprint, const Footprint& other, const Benchmark& benchmark,
                   BenchmarkCode& code);
  void add_listed(const Arm& arm, const Benchmark& benchmark, BenchmarkCode& code);
  void add_scripts(const SuiteSpec& suite, const std::vector<std::string>& files, BenchmarkCode& code);
  bool add_module(const std::string& file, const Benchmark& benchmark, BenchmarkCode& code);
  void add_program(const Arm& arm, const Benchmark& benchmark, BenchmarkCode& code);
  std::vector<std::string> add_modules(const SuiteSpec& suite, const Benchmark& benchmark, BenchmarkCode& code);
  void add_reached(const std::string& file, std::vector<std::uint32_t> beginnings, BenchmarkCode& code);

  SuiteFiles files_;
  std::shared_ptr<Footprints> footprints_;  // null for an in-place build, which relies on its list of files
  CommitStamps stamps_;
  std::map<const void*, ExecutedFunctions> functions_;  // by footprint
  ScriptDependencies read_;
  std::string root_;  // only set for an in-place build, whose object files still exist
  std::map<std::string, Program> programs_;
};

}  // namespace harness
