// Earlier names for the declarations of the header below.
#pragma once

#include "harness/versions/commit_version.h"

namespace harness {

inline bool is_of_the_commit(const Error& error) { return is_commit_specific(error); }
inline std::string why_not(const Error& error) { return commit_failure_reason(error); }

}  // namespace harness
