// Selects the benchmarks of a comparison.
#pragma once

#include <memory>
#include <vector>

#include "harness/versions/benchmark_selection.h"
#include "harness/versions/version_pair.h"

namespace harness {

struct SelectedBenchmarks {
  Selection selection;
  std::vector<std::unique_ptr<Arm>> base_arms = {}, head_arms = {};
  MatchedBenchmarks matched = {};      // points into these arms
  std::vector<Finding> findings = {};  // about both sides, and about the matching
};

// Lists the benchmarks of both sides, and selects those that the request asks for. `policy` is the effective one.
// Throws Error(usage) if none matches, if one doesn't support the requested pairing, or if there is nothing to measure.
SelectedBenchmarks select_benchmarks(const Request& request, const VersionPair& sides, const Policy& policy,
                                     Launcher& launcher);

}  // namespace harness
