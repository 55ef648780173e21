// Earlier names for the declarations of the header below.
#pragma once

#include "harness/versions/preflight.h"

namespace harness {

inline bool knows_build_here(Tools& tools) { return has_local_build(tools); }
inline void doubt_by_build_here(const MeasurementOptions& measuring, const std::string& benchmark, Tools& tools) {
  warn_if_filter_matches_nothing(measuring, benchmark, tools);
}

}  // namespace harness
