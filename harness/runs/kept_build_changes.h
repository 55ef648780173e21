// Reads what pairs with the kept build of an earlier run have shown (record/kept_build.h).
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "harness/store/store.h"

namespace harness {

struct KeptBuildChanges {
  std::string summary;           // "2 benchmarks are slower than at 3e04d59"
  std::vector<Verdict> changed;  // the slower ones, then the faster ones; the largest change first
};

// Returns nothing if the run wasn't compared with a kept build.
std::optional<KeptBuildChanges> kept_build_changes(const Session& run, Store& store);

}  // namespace harness
