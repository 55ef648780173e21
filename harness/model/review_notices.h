// The findings that a pull request's comment shows first: what the author has accepted, and what noise has left open.
#pragma once

#include "harness/model/notice.h"

namespace harness::notices {

inline constexpr Notice<std::string, std::string, double, std::string> trailer_accepts{
    "P419",
    "{} accepts in commit {} that it's up to {:g} % slower: {}",
    {"owner", "commit", "percent", "reason"},
    Urgency::urgent};
inline constexpr Notice<std::string, std::string> trailer_is_ignored{
    "P419", "the Accept-Slowdown line of commit {} doesn't count: {}", {"commit", "why"}, Urgency::urgent};
inline constexpr Notice<std::string> noise_does_not_block{"W169", "{}", {"bound"}, Urgency::urgent};

}  // namespace harness::notices
