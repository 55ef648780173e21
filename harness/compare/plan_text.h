// Describes the plan of a comparison in one line.
#pragma once

#include <cstdint>
#include <span>
#include <string>

#include "harness/compare/runner.h"

namespace harness {

// "plan   3 benchmarks and 2 self-checks; ...; about 40 s if nothing changed, at most 5 min; seed 7". The estimate uses
// earlier comparisons on this kind of machine. If preparing data takes most of the time, the line mentions that.
std::string plan_text(std::span<const BenchmarkState> states, const TimeForPairs& time, std::uint64_t seed,
                      Launcher& launcher);

}  // namespace harness
