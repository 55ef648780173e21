// Compares the peak memory of two versions, from the launches of whole programs in a session.
#pragma once

#include <span>
#include <vector>

#include "harness/compare/times/runner.h"

namespace harness {

bool is_program(const Task& task);

std::vector<gate::Evidence> judge_memory(std::span<const BenchmarkState> states, const Policy& policy);

}  // namespace harness
