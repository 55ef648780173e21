// Recognises changed lines in which only the names of variables, parameters or functions differ. They cost no time, so
// they must not get the blame for the time that passes through them.
#pragma once

#include "harness/git/changed_lines.h"
#include "harness/profile/extra_time.h"

namespace harness {

// A name counts as renamed if the diff removes its declaration and declares the other name, and if neither name occurs
// in the other version of the function. Calling another function, or passing another variable, is therefore an edit.
ChangedLines without_renames(const ChangedLines& changes, const SourceReader& lines_of);

}  // namespace harness
