// A benchmark of one build that is timed alone, with its schedule and the precision that it needs.
#pragma once

#include <cstdint>
#include <string>

#include "harness/pairing/launcher.h"

namespace harness {

inline constexpr std::int64_t usual_launches = 6;  // per benchmark, unless fewer suffice

// How precisely the time of a benchmark has to be known.
struct Precision {
  std::int64_t fewest = 3;  // launches; a comparison with an earlier run needs this many
  double share = 0.05;      // relative half-width of the typical launch's 95 % interval
  double same = 0.05;       // launches within this fraction of each other count as equal
  // Whether launches with a single value each can suffice, although the spread within them is unknown.
  bool from_single_values = false;
};
// For benchmarks that are only measured for a target. Most targets are reached or missed by a wide margin.
inline constexpr Precision rough{.fewest = 2, .share = 0.25, .same = 0.1, .from_single_values = true};

struct TimedTask {
  Task task;
  std::int64_t session;    // the session of its build
  std::int64_t taken = 0;  // launches that the session already has
  double launch_s = 0;     // the expected duration of a launch
  std::string code = {};   // a hash of the code that it runs; "" if unknown
  Precision wanted = {};
  std::int64_t together = 1;  // benchmarks in its last launch; launch_s is this task's share of that launch
};

}  // namespace harness
