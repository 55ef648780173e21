// A target can name several families of platforms, as in lane = "native/*, node/*". It then has to be met on each.
#pragma once

#include <string>
#include <vector>

#include "harness/targets/budget.h"

namespace budget {

// Returns the families that the target's `lane` names, such as "native" and "node", in their order. A pattern such as
// "*/simd" names none, and neither do alternatives of different families, because one of them is enough.
std::vector<std::string> named_platforms(const Budget& target);

// Returns the same target, for only one of its named platforms.
Budget on_platform(Budget target, const std::string& family);

}  // namespace budget
