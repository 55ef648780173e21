// Judges a metric that a benchmark reports beside its time, such as a percentile or a number of tokens
// (docs/metrics.md). The pairs of the time screen it, and only a suspect gets new ones.
#pragma once

#include <cstddef>

#include "harness/gate/verdict.h"

namespace gate {

struct MetricPairs {
  Contrast first = {}, fresh = {};  // `first` needs at least one pair, and has the base's series.
  double tolerance = 0.05;
  double least_change = 0;  // in the unit of the values
  bool is_gated = false;    // Otherwise, a change only gets a remark.
  bool unsure_blocks = false;
};

bool is_metric_suspect(const MetricPairs& pairs);
// Returns how many new pairs the metric needs in all, if the comparison has so many suspect metrics.
std::size_t fresh_pairs_for_metric(const MetricPairs& pairs, std::size_t suspects);
// All suspect metrics together get half of a gate's error rate; the times get the other half.
Evidence metric_evidence(const MetricPairs& pairs, std::size_t suspects);

}  // namespace gate
