// An anytime-valid test of whether an idea makes a benchmark faster at all. It may be evaluated after every pair. The
// answer is "yes" once chance is unlikely to explain the gain, and "no" once a worthwhile gain is unlikely to explain
// the data.
//
// The test is framed as a bet. The order within each pair is random, so if nothing changed, each difference is as
// likely to be above 0 as below. A gambler who stakes part of their wealth on the sign can't expect to win, and the
// probability of ever reaching N times the initial wealth is at most 1/N (Ville, 1939). A large wealth is therefore
// evidence of a change. Each difference x multiplies the wealth by e^(ax) / cosh(ax), so the stake follows the size of
// the difference, and no outlier can ruin the gambler. The noise isn't known in advance, so the wealth is split among
// several values of a. Sources: V. de la Pena, "A general class of exponential inequalities for martingales and
// ratios", 1999, for sums of symmetric variables; A. Ramdas and others, "Game-theoretic statistics and safe
// anytime-valid inference", 2023.
#pragma once

#include <cstddef>
#include <span>

#include "harness/gate/judge.h"

namespace referee {

// The error probability of each end of the reported interval, and of the answer "no".
inline constexpr double interval_error = 0.025;

struct GainTestSettings {
  double least = 0.005;          // the smallest gain worth keeping, as a fraction
  double error = 0.01;           // the probability of "yes" if there is no gain
  std::size_t most_pairs = 128;  // after this many pairs, the idea is undecided
};

// Judges the differences measured so far, which are log ratios; positive is worse. The call is `faster` for yes, `same`
// for no, `suspect` for no if the idea also looks slower, and `open` if more pairs are needed (`unsure` instead, if
// `final`).
gate::Judgement judge(std::span<const double> differences, const GainTestSettings& settings, bool final);

// Returns the logarithm of the wealth, starting from 1, after betting that the differences are above or below `centre`.
double log_e_value(std::span<const double> differences, double centre, bool above);

}  // namespace referee
