// Simulates one benchmark, and judges it by a custom stopping rule instead of the gate's.
#pragma once

#include <cstdint>

#include "harness/compare/times/stopping_rule.h"
#include "harness/validate/session.h"

namespace validate {

// There's no time limit.
harness::Verdict simulate(const Benchmark& benchmark, const harness::StoppingRule& rule, std::uint64_t seed);

}  // namespace validate
