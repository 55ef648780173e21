// A confirmation's pairs and the long ones are kept apart from those of the sequential test. If time runs out before a
// figure has its verdict, they're all judged together, so that none was measured in vain.
#pragma once

#include "harness/compare/times/paired_state.h"
#include "harness/gate/rule.h"

namespace harness {

// Takes a state that wanted more pairs when the session ended, and whose pairs have had their final judgement. Leaves
// it alone if that settles it.
void pool_pairs(PairedState& state, const gate::Observations& seen);

}  // namespace harness
