// Estimates how many pairs an undecided benchmark needs.
#pragma once

#include <cstddef>

namespace gate {

struct ObservedInterval {
  double lo, estimate, hi;
  double error;   // the interval's one-sided error rate
  double spread;  // robust standard deviation of the pairs
};

// Returns how many pairs are needed to decide a benchmark that's still undecided after `have` pairs. A bound of the
// interval has to pass the tolerance, or zero if the estimate already exceeds the tolerance. Returns 0 if even the last
// look (interim analysis) has too few pairs.
std::size_t pairs_to_decide(const ObservedInterval& interval, std::size_t have, double tolerance);

}  // namespace gate
