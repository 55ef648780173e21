// Earlier names for the declarations of the header below.
#pragma once

#include "harness/compare/memory/memory_comparison.h"
#include "harness/compare/times/runner.h"

namespace harness {

std::vector<gate::Evidence> judge_memory(std::span<const BenchmarkState> states, const Policy& policy);

}  // namespace harness
