// A bisect that was interrupted goes on: the commits it told are in the store, and are not measured again.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "harness/model/model.h"
#include "harness/store/store.h"
#include "harness/versions/version_pair.h"

namespace harness {

struct StoredAnswer {
  std::int64_t session;
  Verdict verdict;
};

// The newest verdict of a finished ab of these two builds, on this machine, whose controls came out as they must:
// slower, faster or same, of `benchmark` and `metric` in one of `lanes`, by the tolerance that is in force now.
std::optional<StoredAnswer> stored_answer(Store& store, const Request& asked, const VersionPair& sides,
                                          const std::string& benchmark, const std::vector<std::string>& lanes);

// Whether an ab of the two builds was begun on this machine and did not come to its end.
bool is_unfinished(Store& store, const VersionPair& sides);

}  // namespace harness
