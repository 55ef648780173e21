// After the short pairs, each suite runs once in both versions as the user's own command would run it
// (pairing/plain_pair.h). That shows the costs that come late, that depend on earlier benchmarks, or on the number of
// processors. Wherever it disagrees with the short pairs, more pairs decide.
#pragma once

#include <functional>
#include <span>
#include <vector>

#include "harness/compare/time_limit.h"
#include "harness/compare/times/calibration.h"
#include "harness/impact/impact_analysis.h"

namespace harness {

struct ComparisonContext;

struct PlainPairScope {
  std::span<const Task> selected = {};  // all benchmarks of the comparison, whether or not they're measured
  // These run unchanged code, but a benchmark before them may leave them more work.
  std::span<const SkippedTask> skipped = {};
};

// Servers and suites that declare themselves get a long pair instead.
bool gets_plain_pair(const Task& task);

// Lets plain pairs replace the long pairs that plan_runs() has planned. Returns about how long they'll take.
double plan_plain_pairs(PairedResults& results, PlainPairScope scope, std::size_t cores);

// Takes pairs of these benchmarks until they're decided again.
using MeasureFurther = std::function<void(std::vector<PairedState*>)>;

void run_plain_pairs(PairedResults& results, PlainPairScope scope, const ComparisonContext& context,
                     const TimeLimit& limit, const MeasureFurther& measure_further);

}  // namespace harness
