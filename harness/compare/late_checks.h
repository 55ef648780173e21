// Only one benchmark of each suite is traced before the first measurement. The others follow afterwards, because a
// comparison mustn't pass before it's known that each benchmark has run its own version's files.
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
  std::size_t max_cores;
};

// Traces the measured benchmarks that have had no trial, unless a slowdown already fails the comparison. Then checks
// all trials, and stores the identities of their code. Returns notes about suites that start more slowly. Throws like
// ensure_isolation() and refuse_missing_data().
std::vector<Finding> run_late_checks(const LateCheckInput& input, Tools& tools);

}  // namespace harness
