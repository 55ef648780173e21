// The time that a step of a comparison took, for `--explain` and JSON.
#pragma once

#include <cstddef>
#include <string>

namespace harness {

struct StepCost {
  std::string name;
  double seconds = 0;
  std::size_t processes = 0;  // Only those that swarmperf started itself count, not their children.
};

}  // namespace harness
