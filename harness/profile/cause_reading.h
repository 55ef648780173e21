// Reads the cause of a slowdown from the profiles of both versions: the function, the changed line, and the commit that
// wrote it. If no line stands out, it names suspects.
#pragma once

#include "harness/profile/cause_search.h"
#include "harness/profile/compared_sources.h"

namespace harness {

struct ProfiledCause {
  Cause cause;
  ComparedProfiles profiles = {};
  std::vector<std::pair<std::string, int>> changed_lines = {};  // those that the extra time passes through
};

// Fills in the function and the line. `located` is what locate_extra_time() found in these profiles.
void read_location(const Slowdown& slowdown, const ExtraTime& located, ComparedSources& sources, ProfiledCause& found);

// Adds the commit, and the suspects if there's no line. For those, the benchmark may run once more within `limit_s`.
Cause with_commit_and_suspects(ProfiledCause found, const Slowdown& slowdown, const VersionPair& sides,
                               ComparedSources& sources, Launcher& launcher, double limit_s);

}  // namespace harness
