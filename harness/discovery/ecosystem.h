// The kinds of projects that init supports. Each kind, called an ecosystem, is one source file that registers itself
// with ECOSYSTEM. An ecosystem checks whether the folder has such a project, builds it once, and lists the benchmarks
// of each suite.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "harness/discovery/recipe.h"

namespace setup {

// The settings and state of one search for suites.
struct Search {
  bool may_build = true;                          // if false, files are only read
  bool has_native = true;                         // if false, C and C++ are skipped
  std::vector<std::string> cmake_arguments = {};  // extra arguments that the project needs
  std::function<void(const std::string&)> say = [](const std::string&) {};
  TakenNames taken = {};                   // the names of the benchmarks found so far
  std::string program = {};                // the program that the user named as a suite, if the project has to build it
  std::vector<std::string> commands = {};  // those that build the suites found so far
  // Tries to run the build commands in the cache, so that the gate can reuse the result. Returns whether the project's
  // folder now has the products. If not, the caller builds them in that folder.
  std::function<bool(const std::vector<std::string>& commands, const std::vector<std::string>& products)> build_shared =
      [](const std::vector<std::string>&, const std::vector<std::string>&) { return false; };
};

// The commands of an existing bench.toml: those of its build, and those of its suites.
struct UsedCommands {
  std::vector<std::string> lines;

  // Whether any of them names one of these programs, with or without a path.
  bool name(const std::vector<std::string>& programs) const;
};

struct Ecosystem {
  // Ecosystems with a lower rank are searched first, so their suites keep their names.
  int rank;
  // A C or C++ project often supports several build systems. The first one that yields a suite is used.
  bool builds_native = false;
  // If set, this ecosystem is searched only if no other has a suite. For example, many projects use a Makefile only as
  // a task runner.
  bool is_last_resort = false;
  std::function<Recipe(Search&)> find;
  // Returns what a CI job needs for these commands, beyond what `find` sees without building. It builds nothing.
  std::function<Preparation(const UsedCommands&)> needs = {};
};

struct EcosystemRegistration {
  explicit EcosystemRegistration(Ecosystem ecosystem);
};

}  // namespace setup

#define ECOSYSTEM static const ::setup::EcosystemRegistration ecosystem_registration
