// Summarises a profile in one sentence: which function takes longer, including its callees, and where most of the extra
// time is spent.
#pragma once

#include <string>

#include "harness/profile/profile_result.h"

namespace harness {

// Returns text such as "count_vowels and what it calls take 10.12 µs longer, 11.20 µs of it in [libc.so.6]". If `utf8`
// is false, the text avoids the µ.
std::string profile_summary(const ProfileResult& result, bool utf8);

}  // namespace harness
