// If swarmperf starts a tool differently, the times change, so its benchmarks get a new version. They still do the same
// work, and a ratio comes from two runs that were started alike, so a history of ratios continues.
#pragma once

#include <cstdint>
#include <string>

#include "harness/model/model.h"
#include "harness/model/platforms.h"

namespace harness {

// In version 2, Vitest's times included its getters for imports.
inline constexpr std::int64_t vitest_version = 3;

// Returns the version under which a history files the ratios of a series. Only Vitest's names have the separator.
inline std::int64_t ratio_version(const Series& series) {
  const bool is_of_vitest =
      is_javascript_tool_platform(series.lane) && series.benchmark.find(" > ") != std::string::npos;
  return is_of_vitest && series.version == vitest_version ? 2 : series.version;
}

}  // namespace harness
