// A custom stopping rule: the caller decides when there are enough pairs. The engine builds, launches and stores as it
// does for a gate, but runs no self-check, and doesn't confirm apparent slowdowns.
#pragma once

#include <cstddef>
#include <functional>
#include <span>

#include "harness/compare/times/paired_measurement.h"
#include "harness/compare/times/sampling.h"
#include "harness/gate/judge.h"
#include "harness/model/comparison_result.h"

namespace harness {

struct StoppingRule {
  // Judges one benchmark, out of `benchmarks` in total, by its differences. These are log ratios or fractions of base,
  // and positive is worse. Call::open asks for more pairs; with `final`, no more will follow. Call::faster needs no
  // confirmation.
  std::function<gate::Judgement(std::span<const double> differences, std::size_t benchmarks, bool final)> judge;
  std::size_t fewest_pairs = 6;  // pairs to take before `judge` is first called
  double tolerance = 0;          // a fraction; only for exact metrics
  std::size_t usual_pairs = 0;   // for the time estimate; 0: always fewest_pairs
  // If set, a benchmark with slow pairs ends before `fewest_pairs`, once its interval is narrower than this tolerance.
  std::function<double(const Series&)> tolerance_if_heavy = {};
};

// Returns a rule that only estimates each change, with a 95 % interval. A sequential test would bias the estimates.
StoppingRule rule_of_fixed_pairs(std::size_t pairs, double tolerance);

// Takes pairs until the rule has decided every benchmark, or until the deadline.
void run_by_rule(PairedStates states, Launcher& launcher, Random& random, const StoppingRule& rule, Deadline deadline,
                 const SamplingEvents& events = {});

PairedResults compare_by_rule(std::vector<Task> tasks, const ComparisonContext& context, const StoppingRule& rule,
                              const TimeLimit& limit, PlainPairScope scope = {});

// Like compare() in comparison.h, but with the custom rule.
ComparisonResult compare(const Request& request, const VersionPair& sides, Tools& tools, const StoppingRule& rule);

}  // namespace harness
