// Controls the false discovery rate of an optimisation loop by giving each idea its own significance level. However
// many ideas are tried, at most one in twenty kept ideas is worthless; and if no idea is good, at most one loop in
// twenty keeps any.
//
// Each idea gets a share of the 5 %, and all shares add up to 1. That alone gives the second guarantee. The share grows
// with the number of ideas kept so far: after ten kept ideas, one more mistake is a smaller fraction of them. This is
// e-LOND. The first guarantee holds even though each idea depends on earlier answers, and several ideas are tried at
// the same time. Source: Z. Xu and A. Ramdas, "Online multiple testing with e-values", 2024.
#pragma once

#include <cstddef>

namespace referee {

inline constexpr double max_false_discovery_rate = 0.05;

// Returns the significance level for the next idea, given how many ideas were tried and kept before it.
double significance_level_for(std::size_t tried, std::size_t kept);

}  // namespace referee
