// Leaves out the samples of code that a benchmark runs while it has stopped its timer.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "harness/profile/project_sources.h"
#include "harness/profile/stack_sampler.h"

namespace harness {

// Returns the numbers of the lines between a statement that stops the timer, and the next one in the same block that
// starts it again.
std::set<int> paused_lines(const std::vector<std::string>& lines);

// Returns how many times as long the sampled code ran as its timed part. The frames must have the project's paths.
double leave_out_paused_samples(StackProfile& profile, ProjectSources& sources);

}  // namespace harness
