// Keeps plain runs out of a line that backfill has measured. They have other compiler flags, may be of an old build,
// and their times move with the machine.
#pragma once

#include <cstdint>
#include <optional>

#include "harness/runs/series_values.h"

namespace harness {

// This bit of its id marks the history of the plain runs that came before a series' ratios.
inline constexpr std::int64_t earlier_runs_bit = std::int64_t{1} << 39;

inline bool has_earlier_runs_only(const SeriesHistory& history) { return (history.stored.id & earlier_runs_bit) != 0; }

// Makes a line of its own from these runs, unless they're too few to show a change.
inline std::optional<SeriesHistory> as_earlier_runs(SeriesHistory runs) {
  constexpr std::size_t min_points = 6;
  if (runs.points.size() < min_points) return std::nullopt;
  runs.stored.id |= earlier_runs_bit;
  runs.stored.series.machine_class += ", earlier runs";
  return runs;
}

}  // namespace harness
