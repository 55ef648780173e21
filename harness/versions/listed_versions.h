// Lists and matches the benchmarks of two versions, and tells a new benchmark from one that the old version can't run.
#pragma once

#include <memory>
#include <vector>

#include "harness/versions/benchmark_selection.h"
#include "harness/versions/version_pair.h"

namespace harness {

struct ListedVersions {
  Selection selection = {};
  std::vector<std::unique_ptr<Arm>> base_arms = {}, head_arms = {};
  std::vector<UnlistedSuite> unlisted_in_head = {};
  MatchedBenchmarks matched = {};  // points into the arms
};

// Throws like arms_of() and match_listed().
ListedVersions list_versions(const Request& request, const VersionPair& sides, Launcher& launcher);

// Checks each benchmark that failed in the old version only. Such a row passes as a repair, so if swarmperf may have
// left the old version incomplete, the row becomes unsure.
void check_repairs(std::vector<gate::Evidence>& evidence, std::span<const Task> tasks, const VersionPair& sides);

}  // namespace harness
