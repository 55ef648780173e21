// A candidate suite that init found. Once the suite is built, init lists its benchmarks to check that it works.
#pragma once

#include <functional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/process/suite.h"

namespace setup {

// The platform and name of each benchmark.
using TakenNames = std::set<std::pair<std::string, std::string>>;

struct FoundSuite {
  std::string name;
  std::string command;       // relative to the folder of bench.toml
  std::string problem = {};  // why the suite cannot be measured yet, or ""
  harness::Word<harness::SuiteKind> kind = harness::SuiteKind::benchmark;
  std::vector<harness::PrintedNumbers::Number> numbers = {};  // the metrics that it prints, if any
  // The commands of the recipe that only this suite needs. `artefacts` is unused.
  std::vector<std::string> build = {}, artefacts = {};
  std::string prefix = {};     // added to its benchmarks' names if they collide with another suite's
  TakenNames benchmarks = {};  // the benchmarks that it listed, without the prefix
  // If `built_by` is set, these two keys are written to bench.toml instead of `command` and `build`.
  std::string built_by = {}, folder = ".";
  std::vector<harness::PrintedNumbers::Figure> figures = {};  // what a project's own script reports
  std::string result_file = {};                               // where it writes them, if it doesn't print them
  double limit_s = 0;                                         // for one process; 0 if the default is enough
  // These are written as comments, each with the reason why it isn't compared.
  std::vector<std::pair<harness::PrintedNumbers::Figure, std::string>> optional_figures = {};
  std::string load = {};  // only for a server
};

harness::SuiteSpec spec_of(const FoundSuite& suite);

// Sets `built_by` and `folder`, and the commands that they expand to.
void set_built_by(FoundSuite& suite, const std::string& built_by, const std::string& folder);

// Returns the progress line for a failed attempt, which quotes the first line of `problem`.
std::string failed_attempt_line(const std::string& problem);

// Lists the benchmarks like list_benchmarks_of(), and reports each command and any failure to the user.
void try_listing(std::vector<FoundSuite>& suites, const std::function<void(const std::string&)>& say);

// Lists the benchmarks of each suite, and records a problem for each suite that fails or has none.
void list_benchmarks_of(std::vector<FoundSuite>& suites);

// Reserves the benchmarks' names in `taken`. If any is already taken, the suite's name is prefixed to all its
// benchmarks.
void reserve_names(std::vector<FoundSuite>& suites, TakenNames& taken);

// Lists the benchmarks of each suite, and then reserves their names.
void list_benchmarks_of(std::vector<FoundSuite>& suites, TakenNames& taken);

// Removes each suite whose benchmarks all appear in another suite, so that nothing is measured twice. The names must
// match, and `runs` must confirm that the other suite runs the same code. Call this before reserve_names().
void remove_redundant_suites(std::vector<FoundSuite>& suites,
                             const std::function<bool(const FoundSuite& whole, const FoundSuite& part)>& runs);

// Prefixes a suite's name with `folder` if one of `others` has the same name.
void make_names_unique(std::vector<FoundSuite>& suites, const std::vector<FoundSuite>& others,
                       const std::string& folder);

}  // namespace setup
