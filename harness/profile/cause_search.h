// Finds the causes of a comparison's worst slowdowns: it profiles both versions, and names the function, the changed
// line, and the commit that wrote it. This works for any kind of suite whose launches accept a Tap, even if the work is
// done by a process that the launch starts.
#pragma once

#include <vector>

#include "harness/pairing/pairs.h"
#include "harness/text/cause_finding.h"
#include "harness/versions/measurement_tools.h"
#include "harness/versions/version_pair.h"

namespace harness {

struct Slowdown {
  const Verdict* verdict;
  const PairedTask* measured;  // with at least one pair
};

// Whether the verdict is a confirmed slowdown in time that nobody has accepted.
bool needs_cause(const Verdict& verdict);

// Returns the seconds that the search may add to a comparison that has taken `spent_s`, builds included.
double cause_allowance_s(double spent_s);

// The links of named_modules.h may take longer than all profiles.
enum class LinkTime { within_limit, beyond_limit };

// Returns at most three causes, starting with the worst slowdown's. If a cause can't be found, its entry gives the
// reason, and the suspects. `known` causes aren't searched again. Throws only if the user interrupts it. The caller
// must have claimed a core.
std::vector<Cause> find_causes(std::vector<Slowdown> slowdowns, const VersionPair& sides, Tools& tools, double limit_s,
                               const std::vector<Cause>& known = {}, LinkTime link_time = LinkTime::within_limit);

}  // namespace harness
