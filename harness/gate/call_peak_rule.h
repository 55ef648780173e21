// Decides whether the peak of a call has changed, from pairs of runs (docs/allocations.md).
#pragma once

#include <array>
#include <optional>
#include <span>

#include "harness/gate/judge.h"

namespace gate {

// One more buffer for a file or a socket shouldn't fail a gate.
inline constexpr double least_peak_change_bytes = 64 << 10;
// Allocators and huge pages take memory in steps, so the kernel's count of a peak has to change far more than ours.
inline constexpr double least_outside_change_bytes = 8 << 20, least_outside_tolerance = 0.25;
// These are multiples of the first run's length. If a benchmark appends to an array in each call, its peak depends on
// the number of calls, and so on its speed. The long run reveals that.
inline constexpr std::array<double, 5> peak_run_lengths = {1, 4, 1, 1, 1};

// Takes at least one pair. Returns `open` if it needs the next one, and `suspect` for a peak that's clearly higher.
Call judge_call_peaks(std::span<const double> base, std::span<const double> head, double tolerance, double least_bytes);

// Describes the memory of one version in one run, in bytes.
struct PeakReading {
  double counted = 0;  // the peak of a call, by our count of malloc
  double outside = 0;  // the part that only the kernel has seen
  // These include what the setup has left, and are unknown if the kernel's count wasn't read.
  std::optional<double> heap_top = {};     // malloc's highest level during a call
  std::optional<double> process_top = {};  // the most memory that the process has needed
};
using PeakPair = std::array<PeakReading, 2>;  // base, head

struct PeakJudgement {
  Call call = Call::open;
  bool is_outside = false;  // The kernel's count has decided.
  bool has_moved = false;   // The counted peak is higher, but the old version held that memory in another way.
};

// Like judge_call_peaks(), but with both counts. A higher peak is only a suspect if the process needs more memory.
PeakJudgement judge_peak_pairs(std::span<const PeakPair> pairs, double tolerance, double least_bytes);

}  // namespace gate
