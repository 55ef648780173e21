// Compares the peak memory of two versions, from the launches of whole programs in a session.
#pragma once

#include <span>
#include <vector>

#include "harness/config/policy.h"
#include "harness/gate/verdict.h"
#include "harness/pairing/pairs.h"

namespace harness {

class TimeState;  // paired_state.h

bool is_program(const Task& task);

std::vector<gate::Evidence> judge_memory(std::span<const TimeState> states, const Policy& policy);

}  // namespace harness
