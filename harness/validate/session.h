// Simulated sessions: benchmarks whose true change is known, through the session that gate runs
// (compare/times/sampling.h). Only the launcher is made up.
#pragma once

#include <cstdint>
#include <limits>
#include <span>
#include <vector>

#include "harness/gate/verdict.h"
#include "harness/validate/noise.h"

namespace validate {

struct Benchmark {
  const NoiseKind* kind;
  Scale scale;
  double change;  // true, relative
};

struct Outcome {
  gate::Contrast contrast = {};   // the first pairs, and more of the same where asked for
  gate::Call first = {};          // before confirmation
  harness::Verdict verdict = {};  // after it
  std::size_t pairs = 0;          // that the first session judged
  std::size_t fresh = 0;          // that the confirmation took
};

// What a pair takes on the simulated clock, as on a real one: two launches of some 70 ms.
inline constexpr double pair_s = 0.15;

struct SimulatedSession {
  double tolerance = 0.05;
  double time_limit_s = std::numeric_limits<double>::infinity();
  std::size_t cores =
      1;  // that measure at once, each its own pair; with a time limit, chance says which pairs are the last
  std::size_t least_pairs = 0;  // taken of each benchmark after its session, for other tools' rules
  bool unsure_blocks = true;
};
std::vector<Outcome> simulate(std::span<const Benchmark> benchmarks, const SimulatedSession& session,
                              std::uint64_t seed);

// Pairs of one benchmark without a session: for what depends on their number alone.
class Measured {
 public:
  Measured(const Benchmark& benchmark, const Shocks& shocks, std::uint64_t seed);

  // Takes pairs until there are `pairs`; a lost one is repeated, but at most a quarter of them.
  void until(std::size_t pairs);

  const gate::Contrast& contrast() const { return contrast_; }

 private:
  Launches launches_;
  Shocks shocks_;
  gate::Contrast contrast_;
  std::size_t launched_ = 0;
};

}  // namespace validate
