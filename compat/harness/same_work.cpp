// Compares instruction counts for settle_by_counts().
#include "harness/pairing/same_work.h"

#include <algorithm>
#include <cmath>

namespace harness {
namespace {

constexpr double max_changed_fraction = 0.01;  // the tolerance for instruction counts in docs/judging.md

// Sums the absolute change of every function, so work that moves to another function counts twice.
double changed_instructions(const Counts& base, const Counts& head) {
  double sum = 0;
  for (const auto& [function, instructions] : changed_functions(base, head)) sum += std::abs(instructions);
  return sum;
}

}  // namespace

bool is_same_work(const Counts& base, const Counts& head, double tolerance) {
  // The simulated caches don't match any real processor, so misses are only used to rule out equal work, with half the
  // tolerance.
  const double half = tolerance / 2, cycles = base.instructions + base.stalls;
  return changed_instructions(base, head) <= std::min(max_changed_fraction, half) * base.instructions &&
         std::abs(head.stalls - base.stalls) <= half * cycles;
}

}  // namespace harness
