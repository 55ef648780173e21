// Decides which results come from the same machine. Google Benchmark identifies a machine by its host name, which
// changes with each container or CI job, and by its current clock rate. Neither difference implies another machine.
#pragma once

#include <string>
#include <vector>

#include "harness/runs/series_values.h"

namespace harness {

// Returns "build01, 8 cpus" for "build01, 8 cpus of 2400 MHz". Other names are returned unchanged.
std::string without_clock_rate(const std::string& machine_class);

// Returns whether the names refer to different machines. Returns false if either name is empty.
bool are_different_machines(const std::string& a, const std::string& b);

// Merges each benchmark's histories that come from the same machine. A host that measured only one commit may be
// short-lived, so all such hosts with the same number of processors count as one machine.
std::vector<SeriesHistory> join_machines(std::vector<SeriesHistory> histories);

}  // namespace harness
