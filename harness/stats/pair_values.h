// Reduces a benchmark's pairs to the figures that its verdict keeps.
#pragma once

#include <array>
#include <span>
#include <vector>

#include "harness/stats/contrast.h"

namespace stats {

harness::PairValues pair_values(const Contrast& contrast);

// Adds one pair of samples of the contrast's series.
void add_pair(const harness::Sample& base, const harness::Sample& head, harness::Pairing pairing, Contrast& contrast);

// Returns up to 30 figures that both versions reported beside their main one.
std::vector<harness::OtherMetric> other_metrics(std::span<const std::array<harness::Launch, 2>> pairs);

}  // namespace stats
