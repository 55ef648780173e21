// Shortens or lengthens a benchmark's launches, starting from the usual length that calibration chose.
#pragma once

#include "harness/pairing/pairs.h"

namespace harness {

// Whether shorter launches would save time and still be informative. Only twins have little enough noise for that.
bool can_shorten(const Task& usual);

// Returns the task with launches that measure for `share` of the usual time.
Task shortened(Task usual, double share);

// Whether a longer run of the benchmark may give a different result. Whole programs always run to their end.
bool has_plain_run(const Task& usual);

// Returns the task as one unbroken run of about `seconds`, without any noise reduction.
Task as_plain_run(Task usual, double seconds);

// Makes later pairs measure for as long as `model` does, and adjusts their expected cost.
void set_length(PairedTask& paired, const Task& model);

}  // namespace harness
