// Names the figures that come from watching a benchmark's heap (docs/allocations.md).
#pragma once

#include <algorithm>
#include <array>
#include <string_view>

#include "harness/model/model.h"

namespace harness {

// The most bytes that are alive during a call, above those at its start, or above the level that it first drops to.
inline constexpr const char* peak_metric = "peak bytes";
inline constexpr const char* allocated_metric = "allocated bytes";
// These check our count against the kernel's, and have no rows. The first is the growth of the anonymous resident
// memory. The others are how far that, and malloc's level, have risen at most since the first call began.
inline constexpr const char *resident_growth = "resident growth", *resident_rise = "resident rise",
                            *heap_rise = "heap rise";
// These show whether the process needs more memory, and have no rows either: its resident memory before the first call,
// and malloc's highest level during a call.
inline constexpr const char *first_resident = "first resident", *heap_top = "heap top";
inline constexpr const char *files_metric = "open files", *sockets_metric = "open sockets",
                            *threads_metric = "running threads";

// Something that a call can leave behind.
struct LeakKind {
  const char* metric;
  double proof;                 // A cache or a pool isn't expected to hold more than this.
  std::string_view noun = {};   // empty for bytes
  std::string_view state = {};  // completes "leaves a file" or "retains 8 B"

  bool is_bytes() const { return noun.empty(); }
};

// A leaked goroutine may hold a socket, and both hold bytes, so the likeliest cause comes first.
inline constexpr std::array<LeakKind, 6> leak_kinds = {{{"running goroutines", 50'000, "goroutine", " running"},
                                                        {threads_metric, 1000, "thread", " running"},
                                                        {sockets_metric, 1000, "socket", " open"},
                                                        {files_metric, 1000, "file", " open"},
                                                        {"retained C bytes", 256e6, "", " of C's memory"},
                                                        {retained_metric, 256e6}}};

// Returns null for any other series, including a benchmark's own counter of the same name.
inline const LeakKind* leak_kind_of(const Series& series) {
  if (series.mode != Mode::insn && series.metric != retained_metric) return nullptr;
  const auto found = std::ranges::find(leak_kinds, series.metric, &LeakKind::metric);
  return found == leak_kinds.end() ? nullptr : &*found;
}

inline bool is_call_peak(const Series& series) { return series.mode == Mode::insn && series.metric == peak_metric; }
inline bool is_heap_metric(const Series& series) { return is_call_peak(series) || leak_kind_of(series) != nullptr; }

// Whether the gate was asked for this figure, and couldn't measure it. The verdict's note has the reason.
inline bool is_unchecked_memory(const Verdict& v) {
  return v.verdict == VerdictKind::skipped && is_heap_metric(v.series);
}

}  // namespace harness
