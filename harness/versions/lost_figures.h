// Tells a scenario that broke from one that was removed. A script may catch an error and go on, or print a slow
// scenario's line in other words, so a figure that's gone has failed unless the change edits the script.
#pragma once

#include "harness/versions/listed_versions.h"

namespace harness {

// Turns the rows of such figures from `missing` into `failed`.
void fail_lost_figures(ListedVersions& listed, const VersionPair& sides);

}  // namespace harness
