// A profile of a project's own script has all of its scenarios, but only one of them may have become slower.
#pragma once

#include "harness/profile/cause_search.h"

namespace harness {

// Whether a script reported this time or rate under a name of its own.
bool is_slowdown_of_script(const Slowdown& slowdown);

// Returns how many times as long an operation takes in the new version.
double time_ratio(const Verdict& verdict);

// Returns the same for everything that a profile sees.
double profiled_time_ratio(const Slowdown& slowdown);

// A script can't be shortened, so this returns the time for one profile of both versions, or 0 if none is a script.
double script_profile_s(const std::vector<Slowdown>& slowdowns);

}  // namespace harness
