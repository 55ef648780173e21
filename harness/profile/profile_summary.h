// Summarises a profile in one sentence: where most of the time, or most of the extra time, is spent.
#pragma once

#include <string>

#include "harness/profile/profile_result.h"

namespace harness {

// Returns text such as "It takes 10.12 µs longer; most of that is in count_vowels, text.c:12." If `utf8` is false, the
// text avoids the µ.
std::string profile_summary(const ProfileResult& result, bool utf8);

}  // namespace harness
