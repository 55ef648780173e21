// From all verdicts of a session to its exit code.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "harness/gate/contrast.h"
#include "harness/gate/verdict.h"
#include "harness/model/model.h"
#include "harness/support/error.h"

namespace gate {

// All exit codes that hold, worst first (70 > 7 > 2 > 6 > 5 > 1 > 4 > 3 > 0). `strict` turns any unsure into 3.
// Where a control failed the session is not `fit`: nothing that it calls slower can be believed, and it is 3, too.
std::vector<harness::Exit> exits(std::span<const harness::Verdict> verdicts, bool strict, bool fit);

// "slower", "faster" ... with how many, in the order in which people want to know.
std::string counts(std::span<const harness::Verdict> verdicts);

}  // namespace gate
