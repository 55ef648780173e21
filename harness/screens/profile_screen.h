// Formats the result of `profile`: the time of one operation in each function, for one build or two.
#pragma once

#include <string>

#include "harness/profile/profiling.h"

namespace screens {

std::string as_text(const harness::ProfileResult& result);
std::string as_json(const harness::ProfileResult& result);
// Returns a line such as "main;parse 12" for each stack. Of two versions, it shows the new one.
std::string as_folded_stacks(const harness::ProfileResult& result);

}  // namespace screens
