// Implements gate::exits() for programs that were written for an earlier version.
#include "harness/compare/conclusion.h"
#include "harness/gate/decide.h"

namespace gate {

std::vector<harness::Exit> exits(std::span<const harness::Verdict> verdicts, bool strict, bool fit) {
  return harness::exits_for(verdicts, strict, fit);
}

}  // namespace gate
