// Warns if a benchmark's speed depends on where its functions begin in their cache lines. The verdict covers the
// average over all alignments, but a user's own build has only one of them.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/compare/times/sampling.h"
#include "harness/model/model.h"

namespace harness {

// Returns N131 if one alignment is clearly slower than another in either version. `changed_functions` lists the changed
// functions that the benchmark reaches, with the likeliest cause first.
std::optional<Finding> alignment_note(const TimeState& state, const std::vector<std::string>& changed_functions);

}  // namespace harness
