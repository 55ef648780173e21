// The result of a comparison.
#pragma once

#include <vector>

#include "harness/model/changed_file.h"
#include "harness/model/model.h"
#include "harness/model/step_cost.h"
#include "harness/support/error.h"

namespace harness {

struct ComparisonResult {
  Session session;
  Build base, head;
  std::vector<Verdict> verdicts;
  std::vector<Finding> findings;
  std::vector<Finding> doubts;  // the findings that make the session untrustworthy, or leave it without a verdict
  std::vector<Exit> exits;      // exit codes of a gate, worst first
  std::vector<ComparisonResult> since_release = {};  // head compared with the last release, if requested
  std::vector<ChangedFile> changed_files = {};       // if two commits were compared; not stored
  std::vector<Finding> coverage_notes = {};          // the findings about what the verdict doesn't cover
  std::vector<std::string> steps = {};               // a line for each measured benchmark; not stored
  std::vector<Exit> reported = {};  // the exit codes that `fail_on` has turned into a report, worst first
  bool needs_fail_on = false;       // it only fails because bench.toml doesn't have the `fail_on` that `init` writes
  std::vector<StepCost> step_costs = {};  // not stored
};

}  // namespace harness
