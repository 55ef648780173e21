// Times builds without pairing, for the history: each benchmark is calibrated, and then launched once in every round.
// Several builds are interleaved, so that drift in the machine's speed doesn't look like a difference between them.
// Counts don't drift, and are taken by compare/metrics/counting.h.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "harness/record/timed_task.h"
#include "harness/versions/measurement_tools.h"

namespace harness {

struct TimingContext {
  Tools& tools;
  const Effort& effort;
  Random& random;
  std::uint64_t seed;     // the seed of `random`, for display
  double limit_s;         // 0: no limit
  std::int64_t launches;  // per benchmark; 0: the default, or what the time limit allows
  // Called whenever all benchmarks have reached the required precision. Returns a predicate that selects the benchmarks
  // that need more launches.
  std::function<std::function<bool(const Task&)>()> still_unclear = {};
};

// A benchmark that failed, and wasn't launched again.
struct BenchmarkFailure {
  std::int64_t session;
  std::string suite_name, benchmark, impl, lane, why;
  bool skipped = false;  // the suite itself skipped it; `why` has the reason
};
BenchmarkFailure failed(std::int64_t session, const Task& task, const Launch& launch);

struct TimingResult {
  std::vector<BenchmarkFailure> failures;
  std::vector<std::string> left_out;  // benchmarks that didn't fit into the time limit
};

// Stores every launch in the session of its task.
TimingResult time_alone(const TimingContext& context, std::vector<TimedTask> tasks);

}  // namespace harness
