// Some of a long row, spread evenly over it: which commits of a history are measured when all would take too long.
#pragma once

#include <cstddef>
#include <vector>

namespace harness {

// Those to add to the ones that are `taken` so that `points` of the row are, both ends among them and the gaps as equal
// as what was taken before allows; ascending. The ends come even where there are enough without them.
std::vector<std::size_t> evenly(const std::vector<bool>& taken, std::size_t points);

}  // namespace harness
