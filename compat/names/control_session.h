// Earlier names for the declarations of the header below.
#pragma once

#include "harness/compare/times/control_session.h"
#include "harness/compare/times/runner.h"

namespace harness {

std::vector<Finding> judge_controls(std::span<const BenchmarkState> states);
std::vector<Finding> unfinished_controls(std::span<const BenchmarkState> states);

}  // namespace harness
