// Splits a gate across machines. Each machine measures a part of the plan, with both sides of every pair, and one
// command judges all parts together. Confirmations are corrected for the number of shards, as they are for several
// versions.
#pragma once

#include <string>

#include "harness/compare/conclusion.h"
#include "harness/compare/shard_assignment.h"
#include "harness/versions/measurement_tools.h"
#include "harness/versions/request.h"

namespace harness {

// Measures one shard. Its verdicts are only input for join_shards(), which needs the verdicts of all shards.
ComparisonResult measure_shard(const Request& request, const Shard& shard, Store& store, Listener& listener);

// Returns the facts that a shard stores instead of a conclusion.
ComparisonResult shard_result(std::span<const MeasuredComparison> measured, const Shard& shard);

// Judges the newest results of all shards for `commit`; "" means the newest commit that was measured in shards.
// `strict` forces a strict policy. Benchmarks that no shard reported are missing. Throws Error(incomparable) if there
// is no shard.
ComparisonResult join_shards(Store& store, const std::string& commit, bool strict,
                             const std::optional<FailOn>& fail_on = {});

}  // namespace harness
