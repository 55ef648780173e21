// Determines which functions of a JavaScript or Python project each benchmark executes, and which benchmarks execute no
// changed function. languages/javascript/hooks/functions.mjs and languages/python/hooks/swarmperf_functions.py record
// the data.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/process/tracing/opened_files.h"

namespace harness {

struct ExecutedFunctions {
  struct BenchmarkRun {
    std::string benchmark;
    std::string thread;
    std::vector<std::string> before;  // executed since the previous measurement, or since the thread began
    std::vector<std::string> measured;
  };

  std::vector<BenchmarkRun> benchmarks;               // in the order in which they ran
  std::vector<std::string> beside;                    // executed by threads that measure nothing, such as a supervisor
  std::map<std::string, std::set<std::string>> code;  // hashes of a function's text, by ID (file and position)
  std::map<std::string, std::string> names;
  std::map<std::string, std::set<std::string>> idle = {};  // like `code`, for loaded functions that never ran

  // Merges in the code and names of all functions, including idle ones, from another trial of the same version.
  void learn_from(const ExecutedFunctions& other);
  // Returns whether the function with this ID is new or changed since `before`.
  bool is_altered(const std::string& function, const ExecutedFunctions& before) const;
  bool has_file(const std::string& file) const;
  // Turns function IDs into readable names, such as "parse (lib/index.js)".
  std::vector<std::string> names_of(const std::set<std::string>& functions) const;
};

// Reads the file that record_functions() asked the suite to write. The result is empty if a thread didn't report its
// functions, for example because it was killed, or if two processes or threads have a benchmark of the same name.
ExecutedFunctions read_executed_functions(const std::string& file);
ExecutedFunctions parse_executed_functions(const std::string& text);

// Returns the functions that the benchmark runs while it's measured, and that are new or changed since `before`.
std::set<std::string> altered_functions_of(const std::string& benchmark, const ExecutedFunctions& before,
                                           const ExecutedFunctions& now);

// Returns the benchmarks of `now` that execute no function that's new or changed since `before`. A benchmark may leave
// state that later ones use, such as a lazily built table, so `run` is called to rerun a subset of the benchmarks.
std::set<std::string> find_unaffected_benchmarks(
    const ExecutedFunctions& before, ExecutedFunctions now,
    const std::function<ExecutedFunctions(const std::set<std::string>& benchmarks)>& run);

}  // namespace harness
