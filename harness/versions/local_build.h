// Describes the build that is measured if no commit is named: the suites of the current bench.toml, or a bare command.
#pragma once

#include <string>
#include <vector>

#include "harness/model/model.h"
#include "harness/process/suite.h"
#include "harness/versions/request.h"

namespace harness {

// Wraps a bare command in a suite. If the command is empty, throws an Error(usage) whose message names `owner`.
SuiteSpec suite_of(const std::string& command, const char* owner, const MeasurementOptions& measuring = {});
// Returns the suites of bench.toml if `command` is empty. If `command` names or starts one of those suites, returns
// that suite with its time limit. Any other command is wrapped in a suite of the kind in `measuring`. Throws
// Error(usage) if there is no suite, or if a suite isn't built yet.
std::vector<SuiteSpec> suites_here(const std::string& command, const MeasurementOptions& measuring = {});
// Describes the build of these suites, labelled with the commit of their folder. `store` is the database in use.
Build build_here(const std::vector<SuiteSpec>& suites, const std::string& store);

}  // namespace harness
