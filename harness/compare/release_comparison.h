// Compares head with the last release, too. This catches creep: changes that are each within the tolerance, but add up.
#pragma once

#include <optional>
#include <string>

#include "harness/compare/comparison.h"
#include "harness/compare/comparison_result.h"
#include "harness/versions/version_pair.h"

namespace harness {

struct Release {
  Request request;  // the gate's request, with the release as base
  VersionPair sides;
  std::optional<Error> problem;  // set if the release can't be built
};

// Builds the release that the request or base's policy names. Returns nothing if base is the release, or if there is no
// release to compare with; the latter is noted in the findings of `sides`. Throws Error(usage) for an unknown ref.
std::optional<Release> release_of(const Request& request, VersionPair& sides, Tools& tools);

// Compares head with the release by the same rule. Adds to `result` the exit codes, and a finding for each benchmark
// that is slower or withholds a verdict, and for any error (P408). Benchmarks that only one version has aren't
// reported, because releases lack new benchmarks, unless the versions have no benchmark in common.
void compare_with_release(const Release& release, Tools& tools, ComparisonResult& result);

// These two functions split compare_with_release() into steps, for shards: each machine measures its part against the
// release without judging it, and then the joined parts are added to the result.
void measure_shard_against_release(const Release& release, const Shard& shard, Tools& tools, ComparisonResult& result);
void add_release_result(ComparisonResult against_release, const std::string& release, ComparisonResult& result);
// Adds an exit code, and keeps the worst one first.
void add_exit(std::vector<Exit>& exits, Exit exit);
// Records an error that prevented the comparison with the release.
void add_release_error(const std::string& release, const Error& error, ComparisonResult& result);

}  // namespace harness

#include "compat/names/release_comparison.h"
