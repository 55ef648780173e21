// Puts a clear change in allocations into words, and into JSON.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>

#include "harness/model/model.h"

namespace harness {

// The change is also listed among the findings. Views that show it in the benchmark's row leave that finding out.
Finding allocation_finding(const Series& series, const AllocationChange& change);
bool is_allocation_finding(const Finding& finding);

// Returns a text such as "12 → 1,036 (96 B → 8.094 KiB), more in parse". Without `utf8`, the arrow is "->".
std::string allocation_text(const AllocationChange& change, bool utf8);

nlohmann::json json_of(const AllocationChange& change);

}  // namespace harness
