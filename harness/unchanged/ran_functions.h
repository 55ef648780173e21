// Finds out which functions of a project in JavaScript or Python each benchmark runs, and which benchmarks run none
// that a change altered. formats/suites/node/functions.mjs and python/swarmperf_functions.py record them.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/suite/opened_files.h"

namespace harness {

struct RanFunctions {
  struct Ran {
    std::string benchmark;
    std::string thread;
    std::vector<std::string> before;  // since the one before it was measured, or since the thread began
    std::vector<std::string> measured;
  };
  std::vector<Ran> benchmarks;                        // in the order of their runs
  std::vector<std::string> beside;                    // in threads that measure nothing, such as one that starts others
  std::map<std::string, std::set<std::string>> code;  // hashes of a function's text, by its file and place there
  std::map<std::string, std::string> names;
  std::map<std::string, std::set<std::string>> idle = {};  // These functions of loaded modules hadn't run.

  // Adds the code and the names of all functions that another trial of the same version knows, also idle ones.
  void learn_from(const RanFunctions& other);
  // Returns whether this function, by its place, is new or changed since `before`.
  bool is_altered(const std::string& function, const RanFunctions& before) const;
  bool has_file(const std::string& file) const;
  // Returns readable names for functions that are given by their places, such as "parse (lib/index.js)".
  std::vector<std::string> names_of(const std::set<std::string>& functions) const;
};

// Reads what record_functions() had the suite write. The result is empty if a thread didn't report its functions, for
// example because it was ended from outside, or if two processes or threads have a benchmark of the same name.
RanFunctions ran_functions(const std::string& file);
RanFunctions parse_ran_functions(const std::string& text);

// Returns the functions that the benchmark runs while it's measured, and that are new or changed since `before`.
std::set<std::string> altered_functions_of(const std::string& benchmark, const RanFunctions& before,
                                           const RanFunctions& now);

// Returns the benchmarks of `now` that run no function that's new or changed since `before`. A benchmark may leave
// something behind that later ones use, such as a table that's made once, so `run` runs some again without the others.
std::set<std::string> entering_nothing_altered(
    const RanFunctions& before, RanFunctions now,
    const std::function<RanFunctions(const std::set<std::string>& benchmarks)>& run);

}  // namespace harness
