// Describes this machine, and chooses the cores to measure on.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "harness/model/model.h"

namespace harness {

// Absolute values can only be compared within a machine class: the CPU model, cores, memory to the nearest GiB, system,
// the limit of a container, if any, and the kind of core that measures, if the processor has several.
Machine this_machine();

// The cores this process may use, ascending.
std::vector<int> allowed_cores();

// Returns the path of a file in the folder of the running program, or "" if there is none.
std::string beside_this_executable(const std::string& name);

// Returns the last allowed core, because interrupts and other programs mostly use the first ones. If the processor has
// several kinds of cores, this and the next function only use the fastest kind that's allowed.
int measuring_core();
// Returns the cores on which comparisons may measure at the same time, ascending: one for each physical core, up to the
// limit of a container. If there are three or more, one is left to the system.
std::vector<int> measuring_cores();

// Moves the harness itself off the measuring cores and their sibling threads, if there are others.
void leave_cores(std::span<const int> cores);
void leave_core(int core);

// Measures which share of the core's time the host has taken since the object was created; nothing if the kernel
// doesn't say.
class StealMeter {
 public:
  explicit StealMeter(int core);
  std::optional<double> share() const;

 private:
  struct Ticks {
    double steal = 0, total = 0;
  };
  static std::optional<Ticks> read(int core);
  int core_;
  std::optional<Ticks> before_;
};

}  // namespace harness
