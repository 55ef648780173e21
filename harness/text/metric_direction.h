// Decides whether more or less of a metric is better, and names secondary metrics. The direction of an undeclared
// counter is known only for rates and for a few names: more "allocs_per_iter" is worse, but nothing is known about
// "errors_seen".
#pragma once

#include <optional>
#include <string>

#include "harness/model/memory_metrics.h"
#include "harness/model/model.h"

namespace harness {

// Returns nothing if the direction is unknown. The stored `better` of an undeclared counter is always "more".
std::optional<Better> direction_of(const Series& series);

// Returns the series with its real direction, or unchanged if that is unknown.
Series with_direction(Series series);

// Returns "BM_Parse" for the primary metric, and "BM_Parse [allocs_per_iter]" for a secondary one.
std::string name_with_metric(const Series& series);

// Whether a row of this series names its metric, and says "worse" instead of "slower".
inline bool has_own_words(const Series& series) { return is_secondary_metric(series) || is_heap_metric(series); }
// Returns the name of a verdict's row.
inline std::string row_name(const Series& series) {
  return has_own_words(series) ? name_with_metric(series) : series.benchmark;
}
// Replaces "slower" and "faster" in the word of a verdict, if the metric has words of its own.
std::string in_words_of(const Series& series, std::string word);

// Returns the value of `bisect --metric` that selects this series.
std::string metric_argument(const Series& series);

}  // namespace harness
