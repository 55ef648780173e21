// Applies the gate's choice between CPU time and real time (time_choice.h) to stored runs and result files.
#pragma once

#include <vector>

#include "harness/runs/stored_run.h"

namespace harness {

// If a benchmark needs real time in any of the runs, that becomes its main metric in all of them. The first run gets a
// finding about it.
void choose_real_time(const std::vector<StoredRun*>& runs);

}  // namespace harness
