// Runs both versions of a plain pair at once, each on a core of its own.
//
// The cores of a virtual machine can differ by a third for seconds, depending on what the host runs beside them. So the
// versions change places 25 times a second, and each gets the same share of both cores.
#pragma once

#include <array>
#include <functional>
#include <vector>

#include "harness/process/process.h"

namespace harness {

// Ends both commands with a failure as soon as a benchmark reports work in other threads, which would compete with the
// other version.
std::vector<Outcome> run_side_by_side(const std::array<Command, 2>& commands, const std::array<Limits, 2>& limits,
                                      const std::function<void()>& started);

}  // namespace harness
