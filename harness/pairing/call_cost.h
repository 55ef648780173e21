// A benchmark may stop its timer to prepare each call, so its reported time says little about how many calls fit into a
// run. This is the only place that estimates what a call really costs. Counters, allocations, leaks, peaks and long
// runs all get their lengths from it.
#pragma once

#include <array>

#include "harness/pairing/pairs.h"

namespace harness {

using CallCosts = std::array<CallCost, 2>;  // base, head

inline double whole_call_s(const CallCost& cost) { return cost.timed_s + cost.untimed_s; }
// Returns how much of the time that the tool is asked for one call fills.
inline double filled_by_call_s(const CallCost& cost) {
  return cost.tool_counts_untimed ? whole_call_s(cost) : cost.timed_s;
}
// Returns how many times as long a run takes as the tool is asked for.
inline double overrun_factor(const CallCost& cost) {
  return cost.untimed_s > 0 ? whole_call_s(cost) / filled_by_call_s(cost) : 1;
}
inline CallCost slower_of(const CallCosts& costs) {
  return costs[whole_call_s(costs[1]) > whole_call_s(costs[0]) ? 1 : 0];
}

// Uses the benchmark's pairs, and its long ones if it has any.
CallCosts estimate_call_costs(const PairedTask& measured, const PairedTask& long_pairs);

// Uses one launch of the base arm. If that took far longer than it measured, two brief launches may follow, because a
// setup in each call looks just like a single slow one.
CallCost probe_call_cost(const Task& task, const Launch& launch, Launcher& launcher, Random& random);

// These are the fractions of a suite's limit that a run may take. A shared core doubles its time.
inline constexpr double long_run_limit_fraction = 1.0 / 6, short_run_limit_fraction = 1.0 / 24;

// Returns the most seconds to ask the tool for, if a run may take this fraction of the suite's limit.
double affordable_run_s(const Task& task, double fraction_of_limit);
// Like affordable_run_s(), but it also allows for any other reason why the last pair took far longer than planned.
double affordable_run_s(const PairedTask& measured, double fraction_of_limit);

// Returns the real length of a run that counts memory, and usually takes `seconds`. Untimed setup makes it up to ten
// times as long, because a few calls would show too little.
double stretched_run_s(const Task& task, double seconds);

}  // namespace harness
