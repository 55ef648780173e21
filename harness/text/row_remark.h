// Shortens the note of a verdict to what a row of a table shows. `--explain` and JSON have the whole note.
#pragma once

#include <string>

#include "harness/model/model.h"

namespace harness {

// Returns the note's first remark, which is the most important one, or "" if the row is clear without it. A row
// without a result keeps its whole note, since that's the reason. The note of an edited benchmark begins by saying so,
// which a finding does, too.
std::string row_remark(const Verdict& verdict, bool is_edited);

}  // namespace harness
