// Sums up the verdicts of a session.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "harness/gate/contrast.h"
#include "harness/gate/verdict.h"
#include "harness/model/model.h"
#include "harness/support/error.h"

namespace gate {

// "slower", "faster" ... with how many, in the order in which people want to know.
// JSON has the default word for an accepted slowdown, and screens have "accepted".
std::string counts(std::span<const harness::Verdict> verdicts, const char* accepted = "acknowledged");

}  // namespace gate
