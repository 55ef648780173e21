// Finds the dependencies of a benchmark in an interpreted language. They are the files that its suite opens while each
// benchmark runs once: its modules, their imports, and data.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/impact/executed_functions.h"
#include "harness/pairing/launcher.h"

namespace harness {

class ScriptDependencies {
 public:
  struct Part {
    std::optional<std::vector<std::string>> files;  // relative to the build folder
    ExecutedFunctions functions;
  };
  // Returns the files below `folder` that the benchmark's part of its suite reads, and the functions that it runs. The
  // result is empty if the suite doesn't run its benchmarks individually, fails, or can't be traced.
  const Part& of(const Arm& arm, const Benchmark& benchmark, const std::string& folder);
  // Returns the functions that these benchmarks run when no other benchmark has run before them. The result isn't
  // cached.
  static ExecutedFunctions run_by(const Arm& arm, const std::set<std::string>& names, const std::string& folder);

 private:
  std::map<std::pair<std::vector<std::string>, std::string>, Part> known_;  // by the suite's command, and the part
};

}  // namespace harness
