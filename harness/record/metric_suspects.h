// Finds the benchmarks whose sizes, counts or declared metrics look different in two runs. Such figures have no ratios
// to an anchor, so the runs decide which commits are compared in pairs.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/config/policy.h"
#include "harness/pairing/pairs.h"

namespace harness {

// The least change that a suite declares, in the base unit, by benchmark and metric.
using LeastChanges = std::map<std::string, double>;
// A series doesn't have its least change, so these keep it in the details of the build.
void store_least_changes(const std::vector<Task>& tasks, Build& build);
LeastChanges least_changes_of(const Build& build);

// A figure is suspect if the medians of the two runs differ by `fraction` of its tolerance. Pairs then decide.
std::set<std::string> suspect_metrics(const std::vector<Launch>& before, const std::vector<Launch>& now,
                                      const Policy& policy, const LeastChanges& least_changes, double fraction);

}  // namespace harness
