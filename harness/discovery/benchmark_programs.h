// Recognises the benchmark programs of any build system by the contents of their files.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/discovery/ecosystem.h"

namespace setup {

// Returns the benchmark framework that an executable uses, if any. For a libtool script, it examines the real program.
std::optional<harness::SuiteKind> framework_of(const std::string& path);

// Returns the kind of a program that the user named: its framework, or `command` if it has none. Scripts and programs
// that aren't built yet are assumed to use Google Benchmark.
harness::SuiteKind kind_of(const std::string& path);

// Returns why a program without a framework can't be timed as a whole, or "". The possible reasons are that it fails or
// exits immediately without arguments, runs for too long, or runs for a fixed time.
std::string problem_of_program(const FoundSuite& suite);

// Returns whether a program, a target or a file has a name that's typical of benchmarks.
bool has_benchmark_name(const std::string& path);

// Returns the sorted paths of the executables below a folder, skipping scripts and nested repositories.
std::vector<std::string> executables_below(const std::string& folder);

struct Program {
  std::string path;                         // relative to the current folder
  bool is_benchmark = false;                // the project declares it as a benchmark
  std::vector<std::string> variables = {};  // the environment that it needs, as NAME=VALUE
  std::vector<std::string> files = {};      // unused
};

// Adds the benchmark programs of a build to the recipe, and lists their benchmarks. Catch2 unit tests are skipped. A
// benchmark without a known framework is timed as a whole, if it always does the same work.
void add_programs(const std::vector<Program>& programs, Search& search, Recipe& recipe);

// Calls add_programs() for all executables below this folder. If the loader can't find a program's library, but this
// folder has it, the program is started with LD_LIBRARY_PATH.
void add_programs_here(Search& search, Recipe& recipe);

}  // namespace setup
