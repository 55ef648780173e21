// The findings that a pull request's comment shows first: what the author has accepted, and what noise has left open.
#pragma once

#include "harness/model/notice.h"

namespace harness::notices {

inline constexpr Notice<std::string> message_accepts_nothing{
    "P419", "a commit message accepts nothing, so use swarmperf accept instead of: {}", {"line"}, Urgency::urgent};
inline constexpr Notice<std::string> noise_does_not_block{"W169", "{}", {"bound"}, Urgency::urgent};

}  // namespace harness::notices
