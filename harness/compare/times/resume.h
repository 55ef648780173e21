// Resumes an interrupted comparison from the pairs that it stored.
#pragma once

#include <span>

#include "harness/pairing/pairs.h"
#include "harness/store/store.h"

namespace harness {

class PairedState;  // paired_state.h

// Reopens the newest unfinished session of this kind that compared these two builds. Throws Error(usage) if there is
// none.
Session reopen_newest(Store& store, SessionKind kind, const Build& base, const Build& head);

// Restores each benchmark's stored pairs, and the iterations that they were measured with.
void restore_pairs(Store& store, std::int64_t session, std::span<PairedState* const> states);

}  // namespace harness
