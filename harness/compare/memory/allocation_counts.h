// Counts the allocations of both versions in pairs. Each benchmark gets one pair, and more only if the counts differ.
#pragma once

#include <array>
#include <optional>
#include <span>
#include <vector>

#include "harness/gate/allocation_change.h"
#include "harness/gate/leak_rule.h"
#include "harness/pairing/allocation_round.h"
#include "harness/stats/contrast.h"

namespace harness {

// The counts of calls or of bytes, with their judgement.
struct JudgedAllocations {
  stats::Contrast contrast = {};  // has no values if the runtime doesn't count this metric
  double least_change = 0;
  gate::AllocationShift shift = gate::AllocationShift::none;

  bool is_clear() const { return shift == gate::AllocationShift::more || shift == gate::AllocationShift::fewer; }
};

// A benchmark and its counts so far.
struct AllocationState {
  Task task;
  double tolerance = 0;  // as a fraction; a smaller change doesn't count
  std::vector<std::array<CountedAllocations, 2>> pairs = {};
  std::optional<AllocationCount> failure = {};  // holds the reason why there are no more pairs
  bool has_first_look = false;
  bool judges_small_changes = false;  // A change of less than half a call counts, too.
  bool may_leak = false;              // The new version retained more in the last pair.

  JudgedAllocations calls() const;
  JudgedAllocations bytes() const;
};

struct AllocationPlan {
  bool needs_verdicts = false;  // if false, counting stops as soon as a clear change is ruled out
  Deadline first_looks_end, end;
};

AllocationRound new_allocation_round(Launcher& launcher, Random& random);
// Returns nothing unless the retention of both versions is known.
std::optional<gate::LeakRun> leak_run_of(const std::array<CountedAllocations, 2>& pair,
                                         const char* metric = retained_metric);

// Returns a copy of a calibrated task with the settings for counting. Its `operation_s` includes untimed setup.
Task task_for_counting(Task task, double operation_s);

void take_allocation_pairs(std::span<AllocationState> states, const AllocationPlan& plan, Launcher& launcher,
                           Random& random);

// Launches one more pair to find out which functions allocate. Returns nothing if that fails.
std::optional<std::array<AllocationCount, 2>> count_by_function(const Task& task, Launcher& launcher, Random& random);

}  // namespace harness
