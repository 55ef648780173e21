// Builds the flame graph of a slowdown. Its boxes divide the extra time, so they add up to the change in the table.
#pragma once

#include <nlohmann/json_fwd.hpp>

#include "harness/text/cause_finding.h"
#include "harness/text/row_values.h"

namespace page {

// Returns null if the cause has no stack that takes longer. `times` are the two times that the page shows.
nlohmann::json extra_time_graph(const harness::Cause& cause, const harness::RowValues& times);

}  // namespace page
