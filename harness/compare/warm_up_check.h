// Warns about benchmarks that never finished warming up. Suites in JIT-compiled languages wait for steady times, and
// report if they didn't get them.
#pragma once

#include <optional>

#include "harness/pairing/pairs.h"

namespace harness {

// Returns W126 if that happened in more processes than noise explains.
std::optional<Finding> never_steady(const PairedTask& task);

}  // namespace harness
