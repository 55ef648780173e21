#include "harness/compare/memory/outside_memory.h"

#include <algorithm>

#include "harness/compare/memory/allocation_counts.h"
#include "harness/model/memory_metrics.h"
#include "harness/process/memory/heap_overhead.h"

namespace harness {

std::optional<gate::LeakRun> outside_growth(const HeapRun& run) {
  std::optional<gate::LeakRun> growth = leak_run_of(run.pair, resident_growth);
  for (const LeakKind& kind : leak_kinds) {
    const auto counted = growth && kind.is_bytes() ? leak_run_of(run.pair, kind.metric) : std::nullopt;
    for (std::size_t side = 0; counted && side < 2; ++side) {
      double& bytes = (*growth)[side].bytes;
      bytes = std::max(0.0, bytes - heap_overhead * std::max(0.0, (*counted)[side].bytes));
    }
  }
  return growth;
}

std::optional<std::array<double, 2>> outside_peaks(const HeapRun& run) {
  constexpr double all_calls_factor = 3;  // A leak isn't a peak, and it also grows before and after its measurement.
  const auto resident = leak_run_of(run.pair, resident_rise), heap = leak_run_of(run.pair, heap_rise);
  const std::optional<gate::LeakRun> growth = outside_growth(run);
  if (!resident || !heap || !growth) return std::nullopt;
  std::array<double, 2> peaks = {};
  for (const std::size_t side : {0u, 1u}) {
    // The overhead of the heap that both versions have cancels out.
    const double own = (*heap)[side].bytes, extra = std::max(0.0, own - (*heap)[1 - side].bytes);
    peaks[side] = std::max(
        0.0, (*resident)[side].bytes - own - (heap_overhead - 1) * extra - all_calls_factor * (*growth)[side].bytes);
  }
  return peaks;
}

}  // namespace harness
