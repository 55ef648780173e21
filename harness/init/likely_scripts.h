// Finds scripts that look like a project's own benchmarks. `init` only suggests them, because they might need a server,
// or run for an hour.
#pragma once

#include <string>
#include <vector>

namespace setup {

// Returns a few commands, the likeliest first.
std::vector<std::string> likely_script_commands();

}  // namespace setup
