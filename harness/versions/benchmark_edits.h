// Finds out how a change edits the files of the benchmarks. The lines are classified by their text and indentation,
// which works for all languages, but is only an estimate: in doubt, an edit may also be one of the code under test.
#pragma once

#include <string>
#include <vector>

#include "harness/versions/version_pair.h"

namespace harness {

struct BenchmarkEdit {
  std::string path;  // relative to bench.toml
  // If false, the change only adds tests or benchmarks here, which other edited files may need in order to build.
  bool alters_benchmarks = false;
  bool may_alter_code_under_test = false;
  std::string text = {};                    // the old version of the file
  std::vector<std::string> functions = {};  // the first lines of the edited benchmarks; "" for an edit outside of them
  std::string package_tests = {};           // for a test file of Go, the old text of all test files in its folder
  bool only_removes_benchmarks = false;     // The others stay as they were, although they lose a neighbour.
};

// Returns nothing unless both versions are commits.
std::vector<BenchmarkEdit> find_benchmark_edits(const VersionPair& sides);

// Returns those of the benchmarks, by their names in the suite, that the edit may alter.
std::vector<std::string> benchmarks_altered_by(const BenchmarkEdit& edit, const std::vector<std::string>& names);

}  // namespace harness
