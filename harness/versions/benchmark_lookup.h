// Looks up a benchmark by name, for commands that measure a single one.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "harness/pairing/launcher.h"

namespace harness {

// Returns a filter that matches exactly this name.
std::string filter_for(const std::string& benchmark);

// Returns the benchmark whose name is exactly `part`, or otherwise the only benchmark that `part` matches as a filter.
// Throws Error(usage) if there is no match, or more than one.
std::string resolve_benchmark_name(const std::string& part, const std::vector<std::unique_ptr<Arm>>& arms,
                                   const std::vector<std::unique_ptr<Arm>>& others = {});

// Throws Error(usage), suggesting a similar name, if none of the arms has the benchmark.
void refuse_unknown(const std::string& benchmark, const std::vector<std::unique_ptr<Arm>>& arms,
                    const std::vector<std::unique_ptr<Arm>>& others = {});

// Throws Error(usage) if the benchmark was found in several lanes.
void refuse_several(const std::string& benchmark, const std::vector<std::string>& lanes);

}  // namespace harness
