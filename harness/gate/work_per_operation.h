// Finds out how many bytes or items an operation handles. Benchmarks report a rate along with their time (Go's
// SetBytes, criterion's Throughput, Google Benchmark's SetBytesProcessed), and the amount is rate times time. If a
// change makes each operation handle twice as much, taking twice as long isn't a slowdown.
#pragma once

#include <map>
#include <string>
#include <tuple>
#include <vector>

#include "harness/model/model.h"

namespace gate {

using WorkKey = std::tuple<std::string, std::string, std::string>;  // benchmark, impl, lane

struct Amounts {
  std::vector<double> bytes, items;
  double rounding = 0;    // relative rounding error; 0 if the file has every digit
  bool is_timed = false;  // the time was measured over several operations
};

using Work = std::map<WorkKey, Amounts>;
// Records the amount for each benchmark of the launch that reports a rate. Rates that aren't derived from the measured
// time yield no amount: a load test's rate reflects how many requests ran at once.
void add_work(const harness::Launch& launch, Work& work);

struct ChangedAmount {
  bool is_bytes = true;
  double base = 0, head = 0;  // per operation
};
using ChangedWork = std::map<WorkKey, ChangedAmount>;
// Returns the benchmarks whose amount is known for both versions, and differs.
ChangedWork changed_work(const Work& base, const Work& head);

// Returns the factor by which the work per operation grew. Dividing the new version's times, sizes and counts per
// operation by this factor scales them to the old amount of work. It's 1 for anything that doesn't grow with the work.
double growth(const harness::Series& series, const ChangedWork& changed);
void convert(harness::Launch& head, const ChangedWork& changed);

}  // namespace gate
