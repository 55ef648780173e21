// Earlier names for the declarations of the header below.
#pragma once

#include "harness/impact/breakpoint_probe.h"

namespace harness {

using Candidate = ProbeCandidate;
using Unentered = ProbeResults;
inline ProbeResults enter_nothing_altered(const std::vector<ProbeCandidate>& candidates, Tools& tools, Random& random,
                                          double limit_s, std::size_t most_cores) {
  return run_breakpoint_probes(candidates, tools, random, limit_s, most_cores);
}

}  // namespace harness
