// The lengths that a benchmark's launches can have, apart from the usual one that its pilot chooses.
#pragma once

#include "harness/launches/pairs.h"

namespace harness {

// Whether shorter launches would save time and still be worth something. Only twins are quiet enough for that.
bool can_shorten(const Task& usual);

// Returns the task with launches that measure for `share` of the usual time.
Task shortened(Task usual, double share);

// Whether a longer run of the benchmark may show something else. Whole programs always run to their end.
bool has_plain_run(const Task& usual);

// Returns the task as one unbroken run of about `seconds`, with nothing that makes its times quieter.
Task as_plain_run(Task usual, double seconds);

// Gives later pairs the length of `like`, and adjusts their expected cost.
void set_length(PairedTask& paired, const Task& like);

}  // namespace harness
