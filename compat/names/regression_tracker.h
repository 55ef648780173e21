// Earlier names for the declarations of the header below.
#pragma once

#include "harness/compare/regression_tracker.h"

namespace harness {

inline std::vector<std::int64_t> keep_cause(Store& store, const Series& series, const LineCommit& culprit,
                                            std::int64_t session, const std::string& project) {
  return record_cause(store, series, culprit, session, project);
}
inline void turn_regressions(Store& store, const Session& session, std::span<const Verdict> verdicts) {
  update_regressions(store, session, verdicts);
}

}  // namespace harness
