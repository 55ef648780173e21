// Counts the instructions and allocations of one operation on each side. Everything is counted twice. If both sides'
// counts are exactly reproducible, the verdict needs neither statistics nor a confirmation.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "harness/versions/benchmark_selection.h"
#include "harness/versions/measurement_tools.h"
#include "harness/versions/version_pair.h"

namespace harness {

// The dependencies of counting, shared by comparisons and runs.
struct CountingContext {
  Tools& tools;
  std::int64_t session;
  const Effort& effort;
  Random& random;
  double limit_s;             // 0: no limit
  bool more_follows = false;  // other steps follow, so the total time is unknown
};

// Whether any of the metrics is a counted one. Throws Error(no_verdict) if one is but the launcher can't count.
bool counts_something(const Launcher& launcher, std::span<const Word<Metric>> metrics);

// Like counts_something(), but only checks for instructions, because comparisons count allocations without Valgrind if
// they can (allocation_comparison.h).
bool counts_instructions(const Launcher& launcher, std::span<const Word<Metric>> metrics);

struct CountResults {
  std::vector<gate::Evidence> evidence;
  std::vector<Finding> findings;  // about benchmarks that couldn't be counted or judged
};
// Counts the selected benchmarks on both sides, in the requested lanes, with native/avx2 instead of native/avx512.
// Throws Error(usage) if nothing can be counted and no time is measured either.
CountResults count_both(const CountingContext& context, const Policy& policy, const VersionPair& sides,
                        const std::vector<std::string>& lanes, const Selection& selection);

// Judges the allocations of one task. Returns nothing if Valgrind can't count them, or if the counts aren't
// reproducible.
std::optional<gate::Evidence> count_allocations_with_valgrind(const CountingContext& context, const Policy& policy,
                                                              Task task);

struct SoloCountResults {
  std::vector<Finding> findings;
  std::vector<std::pair<Task, Launch>> failed;  // the launch that failed without the counter
};
// Like count_both(), but for a single build. Stores two launches of each benchmark.
SoloCountResults count_alone(const CountingContext& context, const std::vector<SuiteSpec>& suites,
                             const std::vector<std::string>& lanes, const Selection& selection);

}  // namespace harness
