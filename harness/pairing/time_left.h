// Estimates how long the next launches will take, based on the most recent ones. A process that starts slowly takes
// almost as long for one benchmark as for thirty, so the time that's left doesn't shrink with the number of benchmarks.
#pragma once

#include <cstddef>
#include <span>

#include "harness/pairing/launcher.h"

namespace harness {

// A benchmark that will be launched again: alone, or as a pair.
struct RemainingWork {
  const Task* task = nullptr;
  double launches = 0;
  double launch_s = 0;       // its share of the last launch's duration
  std::size_t together = 1;  // benchmarks in that launch
  std::size_t cores = 1;     // how many such launches run at once
};

// Returns the part of a launch's duration that hardly depends on the number of benchmarks: the start-up of its
// processes, or the whole duration if the suite always measures everything.
double shared_start_s(const Task& task, double launch_s, std::size_t together);

// Returns the seconds until all work is done. With `fills_cores`, a launch is repeated on idle cores if there are fewer
// launches than cores.
double time_left(std::span<const RemainingWork> all, bool fills_cores);

}  // namespace harness
