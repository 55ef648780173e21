// Judges whether a version allocates more or less, from pairs of counts (docs/allocations.md). Counts are nearly exact,
// but not quite: runtimes round them, compile in the background, and allocate for themselves.
#pragma once

#include <cstddef>
#include <span>

namespace gate {

// If a count jumps between two values at random, the chance of the same jump in this many pairs is at most 1 in 500.
inline constexpr std::size_t allocation_pairs = 5;

enum class AllocationShift {
  none,  // no pair differs
  open,  // all pairs differ in one direction, but there are too few of them
  more,  // the new version clearly allocates more
  fewer,
  unsteady,  // the pairs disagree
};

// A pair differs if its values are at least `least_change` apart. There has to be at least one pair.
AllocationShift allocation_shift(std::span<const double> base, std::span<const double> head, double least_change);

// Whether unsteady counts rule out an increase of more than `tolerance`, which is in the unit of the counts. One pair
// may be an outlier.
bool stays_within(std::span<const double> base, std::span<const double> head, double tolerance);

}  // namespace gate
