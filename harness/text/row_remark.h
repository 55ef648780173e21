// Shortens the note of a verdict to what a row of a table shows. `--explain` and JSON have the whole note.
#pragma once

#include <string>

#include "harness/model/model.h"

namespace harness {

// Returns the note's first remark, which is the most important one, or nothing if the row is clear without it. A row
// without a result keeps all remarks, since they're the reason. That a benchmark was edited is left to a finding.
Note row_remark(const Verdict& verdict);

}  // namespace harness
