// Twins are fair as far as they ran at the same time. What one arm measured while the other was not there met another
// machine: an idle sibling, a warmer cache. That share is recorded, and those batches do not count.
#pragma once

#include "harness/model/model.h"
#include "harness/process/clocks/timed_parts.h"

namespace harness {

// Writes into each launch which share of its span lies within the other's.
void record_overlap(Launch& a, const TimeSpan& of_a, Launch& b, const TimeSpan& of_b);

// Writes into both launches of a pair which share of its measured time the other arm measured too. Where the suites
// say when each batch was measured, batches that ran mostly alone are dropped, unless none would be left: of an arm
// that takes four times as long, three batches were shared and nine were not. Elsewhere the processes' times stand for
// them.
void share_time(Launch& a, Launch& b);

// "" or what disturbed the pair so much that it should be repeated: time that the host took from the core, or arms that
// hardly overlapped. The measured times themselves are never asked: that would select results.
std::string disturbance(const Launch& a, const Launch& b);

// The same of a launch that is measured alone: what others took of the cores that it could use.
std::string disturbance(const Launch& alone);

// How long one batch of the launch ran; 0 where no time was measured.
double batch_s(const Launch& launch);

// "" or which version measured far less than `least_s`, though it could have: the other did, or the benchmark
// `can_fill` that time. Google Benchmark gives up its search for a number of iterations after five times that, by the
// wall clock: on a busy core it keeps a single one.
std::string cut_short(const Launch& a, const Launch& b, double least_s, bool can_fill);

}  // namespace harness
