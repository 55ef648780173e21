// Rules for launches of a single build, which solo_timing.h and round_timing.h share.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>

#include "harness/model/model.h"
#include "harness/store/store.h"

namespace harness {

// Whether a calibration can count as a launch. A calibration is shorter, which only matters for metrics of a whole
// process, such as a 99th percentile.
bool can_count_as_launch(const Launch& calibration);

// Stores the launches. For a benchmark that its suite skipped, it stores a finding instead.
void store_launches(Store& store, std::int64_t session, std::span<const Launch> launches);

// Returns the warning that other programs disturbed the benchmark `first`, and `more` other benchmarks.
Finding disturbed_finding(const std::string& first, std::size_t more);

}  // namespace harness
