// How a question reaches the modules that are loaded into suites of JavaScript (node/) and Python (python/).
#pragma once

#include <string>

#include "harness/suite/adapter.h"

namespace harness {

// Whether this is a pilot or one of the first pairs of a comparison. Such a run may save time in ways that would make
// its times differ from those that `swarmperf run` has recorded.
bool is_short_run(const Question& question);

// Writes the question as JSON into the folder of the answer, and returns the file's path.
std::string write_question(const Question& question);

// Whether the question names this benchmark, or is one for all. Readers skip the others, so that a benchmark that fails
// doesn't hide those that were measured in the same process.
bool is_asked(const Question& question, const std::string& name);

}  // namespace harness
