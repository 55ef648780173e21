// A benchmark of one build that is timed without a comparison of versions.
#pragma once

#include <cstdint>
#include <string>

#include "harness/pairing/launcher.h"

namespace harness {

struct TimedTask {
  Task task;
  std::int64_t taken = 0;  // launches that the session already has
  std::string code = {};   // a hash of the code that it runs; "" if unknown
};

}  // namespace harness
