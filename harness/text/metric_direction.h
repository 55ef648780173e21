// Decides whether more or less of a metric is better, and names secondary metrics. The direction of an undeclared
// counter is known only for rates and for a few names: more "allocs_per_iter" is worse, but nothing is known about
// "errors_seen".
#pragma once

#include <optional>
#include <string>

#include "harness/model/model.h"

namespace harness {

// Returns nothing if the direction is unknown. The stored `better` of an undeclared counter is always "more".
std::optional<Better> direction_of(const Series& series);

// Returns the series with its real direction, or unchanged if that is unknown.
Series with_direction(Series series);

// Returns "BM_Parse" for the primary metric, and "BM_Parse [allocs_per_iter]" for a secondary one.
std::string name_with_metric(const Series& series);

}  // namespace harness
