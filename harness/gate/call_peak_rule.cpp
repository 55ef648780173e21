#include "harness/gate/call_peak_rule.h"

#include <algorithm>
#include <vector>

#include "harness/gate/allocation_change.h"
#include "harness/stats/summary.h"

namespace gate {
namespace {

// The kernel's count is only read for blocks of 256 KiB and more, and equal processes differ by up to a megabyte.
constexpr double least_moved_bytes = 512 << 10, process_noise_bytes = 1 << 20;

double counted_peak(const PeakReading& reading) { return reading.counted; }
double outside_peak(const PeakReading& reading) { return reading.outside; }
double whole_peak(const PeakReading& reading) { return reading.counted + reading.outside; }
double top_of_heap(const PeakReading& reading) { return *reading.heap_top; }
double top_of_process(const PeakReading& reading) { return *reading.process_top; }
using PeakFigure = double (*)(const PeakReading&);

std::vector<double> values_of_side(std::span<const PeakPair> pairs, std::size_t side, PeakFigure figure) {
  std::vector<double> values;
  for (const PeakPair& pair : pairs) values.push_back(figure(pair[side]));
  return values;
}

double median_growth(std::span<const PeakPair> pairs, PeakFigure figure) {
  std::vector<double> growths;
  for (const auto& [base, head] : pairs) growths.push_back(figure(head) - figure(base));
  return stats::median(growths);
}

bool has_tops(std::span<const PeakPair> pairs) {
  const auto is_known = [](const PeakReading& reading) { return reading.heap_top && reading.process_top; };
  return std::ranges::all_of(pairs, [&](const PeakPair& pair) { return is_known(pair[0]) && is_known(pair[1]); });
}

// An unchanged size of the process isn't enough, because a higher peak may fit into pages that the setup has freed. The
// old version must have used the memory, too: outside of malloc, or as a buffer that outlived its calls.
bool has_only_moved(std::span<const PeakPair> pairs, double tolerance, double least_bytes) {
  if (!has_tops(pairs)) return false;
  const double growth = median_growth(pairs, counted_peak);
  const double allowed = std::max(least_bytes, tolerance * stats::median(values_of_side(pairs, 1, counted_peak)));
  if (median_growth(pairs, top_of_process) >= std::max(allowed, process_noise_bytes)) return false;

  const double allowed_by_kernel = std::max(allowed, std::min(growth / 4, process_noise_bytes));
  const bool was_outside =
      -median_growth(pairs, outside_peak) >= least_moved_bytes && median_growth(pairs, whole_peak) < allowed_by_kernel;
  // A heap that grows with the calls says nothing about a buffer. The first run may have shared its process.
  const auto [lowest_top, highest_top] = std::ranges::minmax(values_of_side(pairs.subspan(1), 0, top_of_heap));
  const bool was_kept = highest_top - lowest_top < allowed && median_growth(pairs, top_of_heap) < allowed;
  return was_outside || was_kept;
}

bool has_grown_in_newest(std::span<const PeakPair> pairs, PeakFigure figure) {
  return median_growth(pairs.last(1), figure) >= least_outside_change_bytes / 2;
}

}  // namespace

Call judge_call_peaks(std::span<const double> base, std::span<const double> head, double tolerance,
                      double least_bytes) {
  static_assert(peak_run_lengths.size() == allocation_pairs);
  const double least = std::max({1.0, least_bytes, tolerance * stats::median(base)});
  const AllocationShift shift = allocation_shift(base, head, least);
  if (shift == AllocationShift::none) return Call::same;
  if (base.size() < allocation_pairs) return Call::open;
  if (shift == AllocationShift::more) return Call::suspect;
  if (shift == AllocationShift::fewer) return Call::faster;
  // Threads make a peak vary, but that mustn't excuse one that's always far higher.
  if (std::ranges::min(head) >= 2 * std::ranges::max(base) + least) return Call::suspect;
  return stays_within(base, head, least) || std::ranges::max(head) < std::ranges::max(base) + least ? Call::same
                                                                                                    : Call::unsure;
}

PeakJudgement judge_peak_pairs(std::span<const PeakPair> pairs, double tolerance, double least_bytes) {
  const auto judge_by = [&](PeakFigure figure, double share, double bytes) {
    return judge_call_peaks(values_of_side(pairs, 0, figure), values_of_side(pairs, 1, figure), share, bytes);
  };
  const Call counted = judge_by(counted_peak, tolerance, least_bytes);
  if (counted == Call::suspect && has_only_moved(pairs, tolerance, least_bytes))
    return {.call = Call::same, .has_moved = true};
  const bool is_counted_harmless = counted == Call::same || counted == Call::faster;
  if (!is_counted_harmless) return {counted};

  const Call whole = judge_by(whole_peak, std::max(tolerance, least_outside_tolerance),
                              std::max(least_bytes, least_outside_change_bytes));
  // The kernel's count can find a higher peak, or show that a lower one has only moved, but it proves no gain.
  const bool adds_to_count = whole != Call::faster && whole != counted && has_grown_in_newest(pairs, outside_peak);
  if (!adds_to_count) return {counted};
  // A buffer's pages only become resident when they're first touched, which the old version may have done in its setup.
  const bool process_needs_more = !has_tops(pairs) || has_grown_in_newest(pairs, top_of_process);
  if (whole == Call::same || process_needs_more) return {.call = whole, .is_outside = true};
  return {.call = counted, .has_moved = counted == Call::same};
}

}  // namespace gate
