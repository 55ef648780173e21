// Earlier names for the declarations of the header below.
#pragma once

#include "harness/profile/profile_summary.h"

namespace harness {

inline std::string profile_answer(const ProfileResult& result, bool utf8) { return profile_summary(result, utf8); }

}  // namespace harness
