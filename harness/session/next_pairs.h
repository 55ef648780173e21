// Which benchmarks get pairs next, if there isn't time for all.
#pragma once

#include <cstddef>
#include <vector>

#include "harness/session/runner.h"

namespace harness {

// After so many pairs, the number at which the next look is taken.
std::size_t next_look(std::size_t pairs);
std::size_t until_next_look(const Subject& subject);  // pairs

// Pairs until the benchmark will probably be decided; infinity where all looks would not do.
double pairs_left(const Subject& subject);

// How much a benchmark seems to have changed, if that's twice the tolerance or more; else 0. Such a benchmark gets its
// pairs before all others: a large change is what people want to know of, and a slower program costs more time.
// Until it has a pair, the pilot's launches of both versions decide.
double urgency_of(const Subject& subject);

// Chooses the open benchmarks that get pairs until their next look: those that can be decided in time, and others that
// the same processes can measure, because these cost little more if a start takes seconds. If none can be decided and
// `begins_one` is set, the most urgent or else the cheapest one is measured as far as the time allows.
std::vector<bool> chosen_of(const std::vector<Subject*>& open, double left_s, bool begins_one);

// For groups_of().
inline const Task& measured_task(const Subject* subject) { return subject->measured.task; }

}  // namespace harness
