// A program that may measure, and whether it does: each is asked for its benchmarks once it is built.
#pragma once

#include <functional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/suite/suite.h"

namespace setup {

// The platform and name of each benchmark.
using TakenNames = std::set<std::pair<std::string, std::string>>;

struct FoundSuite {
  std::string name;
  std::string command;       // from the folder of bench.toml
  std::string problem = {};  // why it cannot be measured as it is, or ""
  harness::Word<harness::SuiteKind> kind = harness::SuiteKind::benchmark;
  std::vector<harness::PrintedNumbers::Number> numbers = {};  // that it prints, if that's how it measures
  // The commands of the recipe that only this suite needs. `artefacts` is unused.
  std::vector<std::string> build = {}, artefacts = {};
  std::string prefix = {};     // before the names of its benchmarks, if another suite has the same
  TakenNames benchmarks = {};  // that it listed, without the prefix
};

harness::SuiteSpec spec_of(const FoundSuite& suite);

// Asks each suite for its benchmarks, and writes down the problem of one that has none to give.
void list_each(std::vector<FoundSuite>& suites);

// Gives the benchmarks of each suite its name as a prefix if one of their names is taken.
void take_names(std::vector<FoundSuite>& suites, TakenNames& taken);

// Both in one.
void list_each(std::vector<FoundSuite>& suites, TakenNames& taken);

// Removes each suite whose benchmarks are all in another one, too, so that none is measured twice: by their names, and
// if `runs` confirms that the other suite runs the same code. Comes before take_names().
void remove_parts(std::vector<FoundSuite>& suites,
                  const std::function<bool(const FoundSuite& whole, const FoundSuite& part)>& runs);

// Gives each suite a name that none of `others` has, with that of its folder before it.
void name_apart(std::vector<FoundSuite>& suites, const std::vector<FoundSuite>& others, const std::string& folder);

}  // namespace setup
