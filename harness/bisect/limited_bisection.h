// A bisection that runs as part of another command, with a time limit.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/bisect/bisect_search.h"

namespace harness {

struct BisectionLimits {
  std::optional<Verdict> known_ends = {};    // If the caller has compared both ends, they aren't measured again.
  std::optional<double> total_limit_s = {};  // After this, the next step throws Error(no_verdict).
  // These are copied from the caller's Request, so that the steps measure in the same way as the caller did.
  std::optional<Pairing> pairing = {};
  std::vector<std::string> tags = {};
  bool all = false;
};

Bisected bisect(const BisectRequest& request, Tools& tools, const BisectionLimits& limits);

}  // namespace harness
