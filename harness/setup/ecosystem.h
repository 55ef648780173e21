// The kinds of projects that init knows. Each is one file in harness/setup/ecosystems/ that announces itself with
// ECOSYSTEM: it looks whether the folder has such a project, builds it once, and lets each suite list itself.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "harness/setup/recipe.h"

namespace setup {

struct Search {
  bool may_build = true;                          // false: files are only read
  bool has_native = true;                         // false: C and C++ are left out
  std::vector<std::string> cmake_arguments = {};  // that the project needs
  std::function<void(const std::string&)> say = [](const std::string&) {};
  TakenNames taken = {};     // by the benchmarks that were found before
  std::string program = {};  // that somebody named as a suite, if the project has to build it
  // Tries to run build commands where the gate can use the result, and returns whether the project's folder has the
  // products now. If not, the caller builds them there.
  std::function<bool(const std::vector<std::string>& commands, const std::vector<std::string>& products)> build_shared =
      [](const std::vector<std::string>&, const std::vector<std::string>&) { return false; };
};

struct Ecosystem {
  // Lower ones are asked first: their suites keep their names.
  int rank;
  // A C or C++ project is often described for several build systems. The first one whose build has a suite counts.
  bool builds_native = false;
  // Whether it is only asked if no other ecosystem has a suite: many projects have a Makefile for their chores.
  bool is_last_resort = false;
  std::function<Recipe(Search&)> find;
};

struct EcosystemRegistration {
  explicit EcosystemRegistration(Ecosystem ecosystem);
};

}  // namespace setup

#define ECOSYSTEM static const ::setup::EcosystemRegistration ecosystem_registration
