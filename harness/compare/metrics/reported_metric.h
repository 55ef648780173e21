// Reads a metric other than the time from a benchmark's launches (docs/allocations.md). The rule then judges it like a
// time.
#pragma once

#include <array>
#include <optional>
#include <string>
#include <vector>

#include "harness/compare/times/paired_state.h"
#include "harness/gate/figure_scale.h"

namespace harness {

struct ReportedMetric {
  Series series;
  gate::FigureScale scale = {};
  bool is_gated = false;  // Otherwise, a clear change only gets a remark.
  // If a tool only comes close to equal calls, the value is corrected by this power of their ratio: 1 for a sum, and 0
  // for a level. The calls differ in both directions, so a wrong power only adds noise.
  double power_of_calls = 0;
  bool is_exact_sum = false;       // The old version's value was the same for each call, in runs of different lengths.
  bool is_level = false;           // Each version reports the same in long runs as in short ones.
  bool depends_on_length = false;  // They clearly don't.
  // A percentile needs long runs, because short ones have too few calls for it.
  bool needs_more_calls = false;

  // Returns launches whose only sample is this metric, or nothing if a version didn't report it.
  std::optional<std::array<Launch, 2>> reduce(const std::array<Launch, 2>& pair) const;
};

// Finds out from the benchmark's pairs how the metric behaves. Returns nothing if no pair has it in both versions.
std::optional<ReportedMetric> examine_metric(const TimeState& benchmark, const Series& series, const Policy& policy);

// Returns the fewest calls that a percentile such as "p99-ns" needs, which is 100 there. It's 0 for other metrics, and
// for those that the benchmark declares itself, because such a benchmark may take many samples in each iteration.
double calls_for_percentile(const Benchmark& benchmark, const std::string& metric);
// With just the fewest calls, a percentile is the slowest call of the run, so runs aim at this multiple.
inline constexpr double percentile_call_factor = 2;

}  // namespace harness
