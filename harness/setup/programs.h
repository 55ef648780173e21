// Programs of a build that measure, whatever it was built with: by what their files hold.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/setup/ecosystem.h"

namespace setup {

// The framework that measures in an executable, or in the one that a script of libtool starts; nothing where none does.
std::optional<harness::SuiteKind> framework_of(const std::string& path);

// How a program that somebody names is measured: by its framework, or timed as a whole if it has none. Scripts and what
// isn't built yet are taken for Google Benchmark's.
harness::SuiteKind kind_of(const std::string& path);

// Why a program without a framework can't be timed as a whole, or "": it fails or ends at once without arguments, runs
// for long, or works for a fixed time.
std::string problem_of_program(const FoundSuite& suite);

// Whether a program, a target or a file is called as what measures is.
bool is_called_benchmark(const std::string& path);

// The executables below a folder, by path, without scripts and without those of other repositories in it.
std::vector<std::string> executables_below(const std::string& folder);

struct Program {
  std::string path;                         // from here
  bool is_benchmark = false;                // the project says so
  std::vector<std::string> variables = {};  // that it needs, as NAME=VALUE
  std::vector<std::string> files = {};      // unused
};

// Adds what the programs of a build measure, each of them asked for its benchmarks.
// Unit tests of Catch2 are left alone. A benchmark that measures in a way of its own is timed as a whole, if it always
// does the same work.
void add_programs(const std::vector<Program>& programs, Search& search, Recipe& recipe);

// The same for all executables here. If the loader can't find a program's library, but this folder has it, the program
// is started with LD_LIBRARY_PATH.
void add_programs_here(Search& search, Recipe& recipe);

}  // namespace setup
