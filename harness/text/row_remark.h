// Shortens the note of a verdict to what a row of a table shows. `--explain` and JSON have the whole note.
#pragma once

#include <vector>

#include "harness/model/model.h"

namespace harness {

// Replaces each note with one remark at most, or with `explains` keeps all. A benchmark's change of allocations goes
// first, since nothing else shows it, except in a row without a result, whose remark is the reason for that.
std::vector<Verdict> with_shown_notes(std::vector<Verdict> verdicts, bool explains, bool utf8);

}  // namespace harness
