// Calibrates the benchmarks of a comparison, and measures and stores their pairs.
#pragma once

#include <vector>

#include "harness/compare/calibration.h"
#include "harness/compare/open_session.h"
#include "harness/compare/time_limit.h"
#include "harness/versions/version_pair.h"

namespace harness {

// The inputs that all steps of a comparison share.
struct ComparisonContext {
  const Request& request;
  const VersionPair& sides;
  const Policy& policy;  // base's policy, with the request's overrides
  Tools& tools;
  Random& random;
  const NewSession& wanted;  // the parameters that `session` was opened with
  const OpenSession& session;
};

// Measures the times of both versions, along with self-checks. The judgements are in the result's `states`.
PairedResults compare_times(std::vector<Task> tasks, const ComparisonContext& context, const TimeLimit& limit);

// Launches whole programs only for their peak memory. The first look has enough pairs for that.
PairedResults measure_peak_memory(std::vector<Task> tasks, const ComparisonContext& context, const TimeLimit& limit);

}  // namespace harness
