// Records that a suite skipped a benchmark, for instance because a tool is missing. The record is a finding, because a
// stored launch without values would count as a failure.
#pragma once

#include <span>
#include <string_view>
#include <vector>

#include "harness/model/history.h"
#include "harness/model/model.h"

namespace budget {

inline constexpr std::string_view skipped_code = "N041";

// The launch's `failure` holds the reason that the suite gave.
harness::Finding skipped_finding(const harness::Launch& launch);

// Returns the benchmark, implementation, platform and reason of each such finding.
std::vector<harness::FailedLaunch> skipped_benchmarks(std::span<const harness::Finding> findings);

}  // namespace budget
