// Generates the bench.toml that init writes.
#pragma once

#include <string>
#include <vector>

#include "harness/discovery/recipe.h"

namespace setup {

// `data` has the ignored files and folders that the benchmarks use.
std::string config_text(const Recipe& recipe, const std::vector<std::string>& data, bool separate_folders = false);

}  // namespace setup
