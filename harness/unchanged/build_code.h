// All that the result of a benchmark can depend on in a build, as hashes: what it runs, and what its suite
// reads. Two builds that agree in all of it run the same machine code on the same data.
//
// Under Node and Chromium, a benchmark of harness/bench that is declared in C++ depends on the suite's scripts and on
// the WebAssembly module that has its source; one declared in JavaScript depends on all scripts and modules.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "harness/launches/launcher.h"
#include "harness/sides/sides.h"
#include "harness/unchanged/reach.h"
#include "harness/unchanged/read_files.h"
#include "harness/unchanged/suite_files.h"

namespace harness {

struct Footprint;

struct CodeInput {
  std::string doubt;  // what is to be said where it differs; "" of the code itself, whose functions say it
  std::string hash;
  bool is_in_program = false;  // so that it does not matter where the whole program is the same
  std::string file = {};       // that the benchmark touches, where that is known
  std::string text = {};       // hash of the whole file, if `hash` leaves its comments out
};

struct ReachedCode {
  std::string program;  // its path in the build, or that of a module
  const Reach* reach;
  std::vector<std::uint32_t> beginnings;
};

struct BenchmarkCode {
  std::vector<CodeInput> inputs = {};       // the most telling first
  std::string program = {};                 // hash of the whole executable; "" where an interpreter is started
  std::vector<ReachedCode> reached = {};    // where its code is known
  const RanFunctions* functions = nullptr;  // in JavaScript and Python: those that its part of the suite runs
};

class BuildCode {
 public:
  explicit BuildCode(const Version& version, const InPlace& place = {});

  // Whether the folder of the build is there, without which nothing is known.
  bool is_known() const { return files_.are_known(); }
  const std::string& folder() const { return files_.folder(); }
  BenchmarkCode of(const Arm& arm, const Benchmark& benchmark) { return of(arm, benchmark, nullptr); }
  // The same, as if the benchmark had also touched what it did in a trial of another version.
  BenchmarkCode of(const Arm& arm, const Benchmark& benchmark, const Footprint* other);
  // Only a commit that swarmperf built has them.
  Footprints* footprints() const { return footprints_.get(); }
  const RanFunctions& functions_of(const Footprint& footprint);
  // Returns the code of all functions that any trial of the suite has reported. It needs footprints().
  RanFunctions known_functions(const Arm& arm);
  // One hash of all, also over what is installed here; "" where nothing is known.
  std::string identity(const Arm& arm, const Benchmark& benchmark);
  // Whether both are builds of commits, and have the same content at this path.
  bool has_same_file(const BuildCode& other, const std::string& path) const;

 private:
  struct Program {
    std::string obstacle;
    std::string link_flags;
    std::map<std::string, std::string> libraries;  // of the project, by path: hashes of what was built
    std::unique_ptr<Reach> reach;
    std::map<std::vector<std::uint32_t>, std::string> identities;  // by what a benchmark begins with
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
  std::shared_ptr<Footprints> footprints_;         // A build in place has none, and goes by the files that it lists.
  std::map<const void*, RanFunctions> functions_;  // by footprint
  ReadFiles read_;
  std::string root_;  // of a build in place, whose objects are still there
  std::map<std::string, Program> programs_;
};

}  // namespace harness
