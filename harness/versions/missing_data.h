// Notices that benchmarks look for data that the user's folder has, but that no version has, because git doesn't track
// it. Such benchmarks often do nothing, and would pass whatever the change does.
#pragma once

#include <memory>
#include <vector>

#include "harness/pairing/launcher.h"
#include "harness/versions/version_pair.h"

namespace harness {

// Throws Error(no_verdict) if one of the trials so far has looked in vain for such data.
void refuse_missing_data(const VersionPair& sides, const std::vector<std::unique_ptr<Arm>>& base_arms,
                         const std::vector<std::unique_ptr<Arm>>& head_arms);

// Does the same for the listing of each suite, because a benchmark without inputs may not be listed at all. Listings
// are only traced if the user's folder has something that could be data.
void refuse_missing_data_of_listings(const VersionPair& sides);

}  // namespace harness
