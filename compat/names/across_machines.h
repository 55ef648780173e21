// Earlier names for the declarations of the header below.
#pragma once

#include "harness/runs/across_machines.h"

namespace harness {

using OnMachine = MachineResult;
using OnMachines = ResultsByMachine;
inline bool are_several(const std::vector<ResultsByMachine>& rows) { return has_several_machines(rows); }
inline std::string name_everywhere(const Series& series) { return machine_independent_key(series); }
inline std::vector<ResultsByMachine> on_machines(Store& store, const TwoCommits& commits, const Filter& filter,
                                                 const gate::Tolerance& tolerance) {
  return compare_on_each_machine(store, commits, filter, tolerance);
}
inline std::optional<std::pair<StoredRun, StoredRun>> runs_on_one(Store& store, const TwoCommits& commits) {
  return runs_on_same_machine(store, commits);
}

}  // namespace harness
