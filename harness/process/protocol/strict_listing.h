// A gate goes on without a benchmark that fails while its suite is listed. `init` can't, because the failure may mean
// that a package has to be installed, or that a file has to be left out.
#pragma once

#include "harness/process/suite.h"

namespace harness {

// Works like list_suite(), but throws the tool's error if any benchmark or file fails.
Listing list_suite_strictly(const SuiteSpec& suite);

}  // namespace harness
