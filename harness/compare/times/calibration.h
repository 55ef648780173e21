// Calibrates each benchmark before its first pair. Calibration shows how long a pair takes, and which benchmarks can't
// be compared.
#pragma once

#include <memory>
#include <vector>

#include "harness/compare/diagnostics.h"
#include "harness/compare/times/sampling.h"
#include "harness/support/error.h"
#include "harness/text/cause_finding.h"
#include "harness/versions/measurement_tools.h"

namespace harness {

// The results of a comparison so far.
struct PairedResults {
  std::vector<TimeState> states = {};
  std::vector<SelfCheckState> self_checks = {};
  std::vector<gate::Evidence> uncalibrated = {};  // base failed, or time ran out
  Diagnostics diagnostics = {};
  SelfCheck self_check = SelfCheck::none;
  std::vector<std::unique_ptr<Arm>> control_arms = {};  // owns the arms of the self-checks
  double others_share = 0;                 // the fraction of CPU time that other programs used during the pairs
  std::optional<Error> interruption = {};  // set if a signal ended the measurement
  bool has_failed_fast = false;            // it stopped at the first slowdown, as requested
  std::vector<Cause> causes = {};          // those that were found before the end

  std::vector<Task> unskipped = {};  // These were skipped, until plain pairs showed that they're affected.

  std::vector<PairedState*> all() { return pointers_to(states, self_checks); }
};

// Benchmarks that can't start within `limit_s` stay uncalibrated.
PairedResults calibrate_benchmarks(std::vector<Task> tasks, double limit_s, Tools& tools, Random& random);
// Calibrates the self-checks, without a time limit. If a self-check fails here, its pairs will report the failure.
std::vector<SelfCheckState> calibrate_self_checks(std::vector<Task> tasks, Tools& tools, Random& random);

}  // namespace harness
