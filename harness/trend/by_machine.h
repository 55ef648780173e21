// Checks whether the different kinds of machines in a history agree on its changes.
#pragma once

#include <vector>

#include "harness/runs/across_machines.h"
#include "harness/trend/scan.h"

namespace trend {

// Returns a row for each persisting change of a benchmark that has a history on several kinds of machines. A machine
// gets "slower" or "faster" if it shows the same step in an overlapping commit range. Otherwise its levels before and
// after that range are compared, and it gets "same" if they differ by no more than the fraction `tolerance`.
std::vector<harness::ResultsByMachine> by_machine(const ScanResult& scan, double tolerance);

}  // namespace trend
