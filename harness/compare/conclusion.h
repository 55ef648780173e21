// The last step of a gate decides its exit code and its headline, which the session stores and every screen shows.
#pragma once

#include <optional>
#include <span>

#include "harness/config/policy.h"
#include "harness/model/comparison_result.h"
#include "harness/runs/open_session.h"

namespace harness {

// The facts about one comparison, whether it was just measured, or joined from stored shards.
struct MeasuredComparison {
  ComparisonResult result = {};  // It has no exit codes, and its conclusion only has the self-check.
  std::string release = {};      // base's name, if base is the last release
  Policy policy = {};
  bool has_failed_fast = false;
  double others_share = 0;                      // the fraction of CPU time that other programs used
  std::vector<std::size_t> absent_shards = {};  // their numbers
  std::optional<Error> problem = {};            // why the versions couldn't be compared, or only by some shards
  std::optional<Error> signal = {};
  bool is_unfinished = false;  // The signal came before all was measured, and not just during the search for causes.
};

// Decides a gate from its comparisons, in the order of the plan. It reads and writes nothing else. If there are two
// comparisons with one old version, the first that doesn't pass is the result, or else the last. The comparison with
// the release adds its exit codes and findings to that with base.
ComparisonResult conclude(std::span<const MeasuredComparison> comparisons);

// Whether the comparison lets the gate pass. Benchmarks that were removed since the release don't count.
bool passes(const MeasuredComparison& comparison);

// Returns all exit codes that these verdicts cause, worst first. After a failed self-check, no slowdown is trusted.
std::vector<Exit> exits_for(std::span<const Verdict> verdicts, bool is_strict, bool is_trustworthy);
// Returns the command's exit codes, worst first. For `ab`, neither a slower nor an unsure benchmark is a failure.
std::vector<Exit> command_exits(const ComparisonResult& comparison);

// Adds the conclusion, which follows from the exit codes, the session's self-check, and the verdicts against base and
// the last release.
ComparisonResult with_conclusion(ComparisonResult comparison);
// Returns the conclusion of a comparison that ended with an error.
Conclusion conclusion_of(const Error& error, const Policy& policy = {});
// Whether a gate with this policy only reports the error, and exits with 0.
bool only_reports(const Policy& policy, const Error& error);
Result result_of(Exit error);

// Adds an exit code, and keeps the worst one first.
void add_exit(std::vector<Exit>& exits, Exit exit);

// Stores a session for a gate that failed before its session was opened, so that `log` and the report agree with its
// exit code. Usage errors aren't stored.
void store_failed_gate(Store& store, const NewSession& gate, const Error& error, const Policy& policy = {});

}  // namespace harness
