// Decides whether a benchmark's plain pairs show a slowdown that its short pairs have missed. The versions of a plain
// pair take turns, so one such pair is too noisy for a verdict, and only calls for more.
#pragma once

#include <span>

#include "harness/stats/contrast.h"

namespace gate {

struct PlainPairs {
  std::span<const double> differences;
  double short_change = 0;  // the estimate of the short pairs; 0 if there were none
  double tolerance = 0;     // on the same scale
  bool has_ratios = true;
  double pair_s = 0;  // A pair may have to run a whole suite.
  double noise = 0;   // from noise_of_plain_pairs()
};

// Takes how far the plain pairs of all benchmarks were from their short ones, and returns the standard deviation that
// the machine adds to a plain pair. Returns 0 if there are too few to tell. Only pairs in which the new version was the
// quicker one count, so that no slowdown passes as noise, however many benchmarks it has.
double noise_of_plain_pairs(std::span<const double> deviations);

// Whether the plain pairs are further from the short ones than the tolerance, in either direction. A long pair on a
// shared core can then often settle the matter.
bool differ_from_short_pairs(const PlainPairs& pairs);

enum class PlainPairCall {
  agree,
  need_more,
  show_slowdown,  // They replace the short pairs, and the usual test and confirmation follow.
};
PlainPairCall judge_plain_pairs(const PlainPairs& pairs);

}  // namespace gate
