// Finds out which code a slower benchmark runs, so that a changed line that it never reaches isn't a suspect.
#pragma once

#include "harness/profile/cause_search.h"
#include "harness/profile/suspects.h"

namespace harness {

// Runs the new version once more, briefly, if that's likely to take less than `limit_s`.
SuspectClues collect_clues(const Slowdown& slowdown, const Version& head, double limit_s);

}  // namespace harness
