// The allocation counter shared by pytest and asv. hooks/swarmperf_allocations.py does the counting.
#pragma once

#include "harness/process/memory/allocation_counter.h"
#include "harness/process/memory/allocation_log.h"

namespace harness {

inline AllocationCounter python_allocation_counter(SuiteKind kind) {
  const auto prepare = [](const CountingJob& job, Command& command) {
    command.added["PYTHONMALLOC"] = "malloc";
    ask_hook_to_count(job, command);
    return load_allocation_counter(job, command);
  };
  const auto read = [](const CountingJob& job, auto&&...) { return counts_from_hook(job); };
  return {.kind = kind, .seconds = 0.001, .prepare = prepare, .read = read};
}

}  // namespace harness
