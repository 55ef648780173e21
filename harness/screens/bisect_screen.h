// Formats the result of `bisect`, as a table or as one JSON object.
#pragma once

#include <string>

#include "harness/bisect/bisected.h"

namespace screens {

std::string as_text(const harness::Bisected& result);
std::string as_json(const harness::Bisected& result);

}  // namespace screens
