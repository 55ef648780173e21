// Launches both versions to count their allocations. These processes aren't timed, and start after all timed ones.
#pragma once

#include <array>
#include <cstdint>
#include <vector>

#include "harness/pairing/launcher.h"
#include "harness/process/memory/allocation_counter.h"

namespace harness {

struct CountedAllocations {
  Launch launch = {};  // without samples
  AllocationCount count = {};
};

struct AllocationRound {
  // The tasks belong to one group (groups.h), whose suite kind has an allocation counter. Their `operation_s` is that
  // of the slower version, with its untimed setup.
  std::vector<const Task*> tasks = {};
  std::vector<int> cores = {};  // for benchmarks with one thread
  std::uint32_t seed = 1;
  // If the tool chooses how many operations it runs, a batch's one-time allocations are spread over them, so the result
  // depends on speed. This option adds a longer run, and counts only what the additional operations allocate.
  bool excludes_fixed_costs = false;
  bool finds_functions = false;

  std::vector<std::array<CountedAllocations, 2>> results = {};  // base and head, for each task
  double retention_s = 0;  // asks for the retained memory of a run this long, instead of the counts
};

// Whether the tool of this task chooses how many operations are counted.
bool chooses_operations(const Task& task);

// Returns the allocations per operation of only the extra operations in `longer`. If there are too few extra
// operations, returns the run with more operations.
AllocationCount without_fixed_costs(const AllocationCount& shorter, AllocationCount longer);

void launch_allocation_round(AllocationRound& round);

}  // namespace harness
