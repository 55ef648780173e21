// The sequential test of one benchmark: it's judged after 8, 12, 16, 24, 32 and 40 pairs, until it's decided. Nothing
// here knows how much time is left, and nothing is launched.
#pragma once

#include <cstddef>

#include "harness/session/runner.h"

namespace harness {

// Brings the subject's judgement up to date with its pairs. With `final`, no more can be had.
void judge_pairs(Subject& subject, const SessionRule& rule, bool final);

// How many more pairs the next look needs; 0 if the test is over. `judged` has to be up to date.
std::size_t pairs_until_next_look(const Subject& subject, const gate::Judged& judged, const SessionRule& rule);

// The number of pairs at which the look after so many is taken.
std::size_t next_look(std::size_t pairs);

// The width of a decided benchmark's interval, divided by the width that the rule's precision allows; 0 without one.
double excess_width(const Subject& subject, const gate::Judged& judged, const SessionRule& rule);

// Lengthens short batches for the next look. Only the number of pairs decides that, never which version is ahead.
void grow_batches(Subject& subject);

}  // namespace harness
