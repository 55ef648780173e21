// Tells the user which numbers of a script `init` took and left out, and what to expect of a gate.
#pragma once

#include <string>
#include <vector>

#include "harness/init/figure_places.h"

namespace setup {

// `file` is where the script writes its results, or "".
std::vector<std::string> figure_remarks(const std::vector<FoundFigure>& found, const std::string& file);

// Says how long a gate will take if one run takes this long.
std::string gate_duration_remark(double run_s);

// Whether bench.toml gets a comment from which the user can take the number after all.
bool is_optional(const FoundFigure& found);

}  // namespace setup
