// A benchmark that fails now and then in both versions isn't the author's doing. Its failed pairs are set aside, and
// the others are judged, unless the new version fails clearly more often.
#pragma once

#include "harness/pairing/pairs.h"

namespace harness {

// Counts a pair in which a version crashed. Returns false if that makes the benchmark fail.
bool tolerate_crash(PairedTask& task, const std::array<Launch, 2>& pair);

// Whether only the new version has crashed so far, and more pairs should show whether the old one does, too.
bool needs_pairs_for_blame(const PairedTask& task);

// Lets the benchmark fail if the old version never crashed. Call it when no more pairs follow.
void blame_unexplained_crash(PairedTask& task);

}  // namespace harness
