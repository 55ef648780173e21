// Leaves out the samples of code that a benchmark runs while its timer is stopped. The hooks of Python and JavaScript,
// and the sampler of Java, do that themselves.
#pragma once

#include "harness/profile/project_sources.h"
#include "harness/profile/stack_sampler.h"

namespace harness {

// Returns how many times as long the sampled code ran as its timed part. The frames must still have the paths that the
// sampler gave them, which include those of the benchmarking library.
double leave_out_untimed_samples(StackProfile& profile, ProjectSources& sources);

}  // namespace harness
