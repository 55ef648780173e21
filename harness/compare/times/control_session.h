// The controls of a session: the harness's own suite against itself, and against itself slowed by twice the tolerance.
// They tell whether the session can be believed.
#pragma once

#include <memory>
#include <span>
#include <string_view>
#include <vector>

#include "harness/model/model.h"
#include "harness/pairing/pairs.h"

namespace harness {

class SelfCheckState;  // paired_state.h

// As they are called in the database, beside the benchmarks.
inline constexpr std::string_view unchanged_control = "control/unchanged", planted_control = "control/planted";
inline bool is_control(std::string_view benchmark) {
  return benchmark == unchanged_control || benchmark == planted_control;
}

// A third of a benchmark's launch. The arms still alternate within it, the rule is exact at any scatter, and this suite
// scatters less than what it vouches for: more would only take time from small sessions.
inline constexpr Effort control_effort{.batches = 4};

// The contrasts to measure; their arms are kept alive by `arms`. Empty where no control suite is installed.
std::vector<Task> control_tasks(double tolerance, Launcher& launcher, std::vector<std::unique_ptr<Arm>>& arms);

// One finding per control that failed: then no verdict of the session can be believed.
std::vector<Finding> judge_controls(std::span<const SelfCheckState> states);
// One per control that the budget left without a first look: it neither held nor failed.
std::vector<Finding> unfinished_controls(std::span<const SelfCheckState> states);

}  // namespace harness
