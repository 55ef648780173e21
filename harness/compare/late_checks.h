// Checks that run after the measurement, because only a comparison that may pass needs them.
#pragma once

#include <memory>
#include <span>
#include <vector>

#include "harness/gate/verdict.h"
#include "harness/versions/measurement_tools.h"
#include "harness/versions/version_pair.h"

namespace harness {

struct LateCheckInput {
  const VersionPair& sides;
  const std::vector<std::unique_ptr<Arm>>&base_arms, &head_arms;
  std::span<const Task> selected;  // all benchmarks of the comparison
  std::span<const Task> measured;  // those that weren't skipped as unchanged
  std::span<const gate::Evidence> evidence;
  const Policy& policy;
};

// Stores the identities of the benchmarks' code, and returns notes about suites that start more slowly. Throws like
// refuse_missing_data().
std::vector<Finding> run_late_checks(const LateCheckInput& input, Tools& tools);

}  // namespace harness
