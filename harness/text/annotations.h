// Writes a gate's results as GitHub's workflow commands. Each puts a note on the line that caused a slowdown, or else
// on the benchmark's declaration. GitHub shows at most ten of a kind per step, so this lists the worst nine and counts
// the rest.
#pragma once

#include <string>
#include <vector>

#include "harness/text/markdown.h"

namespace harness {

inline constexpr std::size_t annotations_of_a_kind = 9;

// Errors for what fails, warnings for what somebody should look at, notices for what became faster.
std::string annotations(const GatePage& page);
std::string annotation_error(const std::string& title, const std::string& text);

}  // namespace harness
