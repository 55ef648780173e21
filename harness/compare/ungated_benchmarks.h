// Counts the benchmarks that `gate.tags` leaves out, because a pass says nothing about them.
#pragma once

#include <optional>

#include "harness/versions/listed_versions.h"

namespace harness {

// Returns N055, or nothing if the configuration's tags select all of the project's own benchmarks.
std::optional<Finding> find_ungated_benchmarks(const ListedVersions& listed, const Request& request);

}  // namespace harness
