// A time that a script prints is stored as the metric "s" in version 2, which keeps it apart from the time of the
// script's process, and from METRIC lines. Histories are filed under those names, but people never chose them.
#pragma once

#include <cstdint>
#include <string>

#include "harness/model/model.h"

namespace harness {

inline constexpr std::int64_t script_figure_version = 2;

inline std::string shown_metric(const Series& series) {
  return series.primary && series.kind == MetricKind::time && series.metric == "s" ? "time" : series.metric;
}

inline std::int64_t shown_version(const Series& series) {
  const bool is_of_script = series.lane == process_platform && series.version == script_figure_version;
  return is_of_script ? 1 : series.version;
}

}  // namespace harness
