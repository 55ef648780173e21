// Warns about benchmarks that never finished warming up. Suites in JIT-compiled languages wait for steady times, and
// report if the times never settled.
#pragma once

#include <optional>

#include "harness/pairing/pairs.h"

namespace harness {

// Returns W126 if more processes were unsteady than noise can explain.
std::optional<Finding> never_steady(const PairedTask& task);

}  // namespace harness
