// Counts of instructions, stalls and allocations. Unlike times, they don't depend on the machine's load or clock.
#pragma once

#include <map>
#include <string>

#include "harness/model/model.h"

namespace harness {

struct Counts {
  double instructions = 0;
  double stalls = 0;                          // cycles lost to misses, if caches are simulated
  double allocations = 0;                     // calls to malloc, operator new and the like from other code
  std::map<std::string, double> by_function;  // each function's own instructions
  std::map<std::string, double> inclusive;    // the same, including its callees
  std::map<std::string, double> calls;        // how often each function was called by another
};

// Whether cache misses and branch mispredictions are simulated. Simulating them takes about twice as long.
enum class Misses { ignored, simulated };

struct CountedLaunch {
  Launch launch;  // has mode "insn", and one sample per metric or a failure
  Counts counts;  // per operation
};

}  // namespace harness
