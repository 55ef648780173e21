// The speed of a loop can depend on its offset in a cache line, and any edit earlier in the code changes that offset.
// So if a program starts quickly, a pair is made of several pairs of processes, one for each offset, and its value is
// their average. The offset then adds nothing to the variation between pairs. The parts take no longer than a single
// process with the same total measuring time.
#pragma once

#include <functional>
#include <span>

#include "harness/pairing/launcher.h"

namespace harness {

// Whether this kind of suite honours the requested number and length of repetitions. Other kinds choose both for
// themselves in each process.
bool measures_as_long_as_asked(SuiteKind kind);

// Divides the measuring time among parts if the calibration shows that this is cheap. `measured_s` stays the total.
void split(Task& task, const Launch& calibration);

// Undoes split(), so that a single process does all the measuring.
Task whole(Task task);

// Calls `part` once for each part, and merges the results into one pair. Stops at the first part that fails.
std::array<Launch, 2> pair_in_parts(const Task& task, const std::function<std::array<Launch, 2>()>& part);

// Merges several launches into one. The result's first value is the average of the parts' smallest values, its second
// is the average of their second smallest, and so on. Its median is thus the average of the parts' medians, and ignores
// a disturbed batch.
Launch joined(std::span<const Launch> parts);

}  // namespace harness
