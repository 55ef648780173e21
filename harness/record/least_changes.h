// Keeps the least changes that suites declare for their metrics, so that a history doesn't suspect smaller ones.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "harness/pairing/pairs.h"

namespace harness {

// The least change that a suite declares, in the base unit, by benchmark and metric.
using LeastChanges = std::map<std::string, double>;
// A series doesn't have its least change, so these keep it in the details of the build.
void store_least_changes(const std::vector<Task>& tasks, Build& build);
LeastChanges least_changes_of(const Build& build);

}  // namespace harness
