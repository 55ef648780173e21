// Earlier names for the declarations of the header below.
#pragma once

#include "harness/versions/version_isolation.h"

namespace harness {

inline std::string keep_to_own_files(std::span<const BuiltCommit> commits, Repository& repository,
                                     const Selection& selection, const MeasurementOptions& measuring,
                                     Launcher& launcher, Listener& listener, bool skips_unchanged = false) {
  return ensure_isolation(commits, repository, selection, measuring, launcher, listener, skips_unchanged);
}
inline std::string keep_to_own_files(Version& version, Repository& repository, const Checkout& checkout,
                                     Launcher& launcher) {
  return ensure_isolation(version, repository, checkout, launcher);
}

}  // namespace harness
