// The result of a comparison. It's stored as it is, and the terminal, the comment, the JSON and the page only show it.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "harness/model/changed_file.h"
#include "harness/model/model.h"
#include "harness/model/step_cost.h"
#include "harness/support/error.h"

namespace harness {

// The facts about a comparison as a whole.
struct ComparisonOutcome {
  std::vector<Exit> exits = {};      // exit codes of a gate, worst first
  std::vector<Exit> reported = {};   // the exit codes that `fail_on` has turned into a report, worst first
  bool needs_fail_on = false;        // it only fails because bench.toml doesn't have the `fail_on` that `init` writes
  std::vector<Finding> doubts = {};  // the findings that make the session untrustworthy, or leave it without a verdict
  std::vector<Finding> coverage_notes = {};     // the findings about what the verdict doesn't cover
  std::vector<ChangedFile> changed_files = {};  // if two commits were compared
  std::vector<std::string> steps = {};          // a line for each measured benchmark
  std::string release_session = {};             // the UUID of the comparison with the last release
  std::optional<Cause> profiled_cause = {};     // A profile of two versions has no verdicts that could hold it.

  bool operator==(const ComparisonOutcome&) const = default;
};

struct ComparisonResult : ComparisonOutcome {
  Session session;
  Build base, head;
  std::vector<Verdict> verdicts;
  std::vector<Finding> findings;
  std::vector<ComparisonResult> since_release;  // head compared with the last release, if requested
  std::vector<StepCost> step_costs;             // They include the time for storing the result, so they aren't stored.

  ComparisonResult() = default;
  explicit ComparisonResult(const Session& of)
      : session(of), base(of.base.value_or(Build())), head(of.head.value_or(Build())) {}
};

// Returns the verdicts in the order in which every view lists them.
std::vector<Verdict> worst_first(std::vector<Verdict> verdicts);
// Returns the causes that the verdicts have, beginning with the worst slowdown's.
std::vector<Cause> causes_of(std::span<const Verdict> verdicts);

// Gives the cause to the row of its benchmark's time, if that is slower.
void set_cause(std::span<Verdict> verdicts, const Cause& cause);
// Gives the change to the benchmark's main row, and to the rows of its allocations.
void set_allocations(std::span<Verdict> verdicts, const Series& benchmark, const AllocationChange& change);

}  // namespace harness
