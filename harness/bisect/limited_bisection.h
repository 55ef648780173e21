// A bisection that is part of another command, and has only a given time.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/bisect/bisect_search.h"

namespace harness {

struct BisectionLimits {
  std::optional<Verdict> known_ends = {};    // If the caller has compared both ends, they aren't measured again.
  std::optional<double> total_limit_s = {};  // No step begins later; the search then throws Error(no_verdict).
  // The steps measure as the caller did. These members are those of its Request.
  std::optional<Pairing> pairing = {};
  std::vector<std::string> tags = {};
  bool all = false;
};

Bisected bisect(const BisectRequest& request, Tools& tools, const BisectionLimits& limits);

}  // namespace harness
