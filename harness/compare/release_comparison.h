// Compares head with the last release, too. This catches creep: changes that are each within the tolerance, but add up.
#pragma once

#include <optional>

#include "harness/compare/comparison.h"
#include "harness/compare/conclusion.h"

namespace harness {

struct Release {
  Request request;  // the gate's request, with the release as base
  VersionPair sides;
  std::optional<Error> problem;  // set if the release can't be built
};

// Builds the release that the request or base's policy names. Returns nothing if base is the release, or if there is no
// release to compare with; the latter is noted in the findings of `sides`. Throws Error(usage) for an unknown ref.
std::optional<Release> release_of(const Request& request, VersionPair& sides, Tools& tools);

}  // namespace harness
