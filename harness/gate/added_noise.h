// Notices a change that makes a benchmark noisy, or gives it a second, slower speed. Its typical time may be unchanged,
// so the verdict is only `unsure`, but that's the change's doing.
#pragma once

#include <vector>

#include "harness/gate/contrast.h"
#include "harness/model/model.h"

namespace gate {

// Returns at most one finding. All `rows` of the comparison share the chance of a false one.
std::vector<harness::Finding> added_noise(const Contrast& contrast, const harness::Verdict& verdict, std::size_t rows);

}  // namespace gate
