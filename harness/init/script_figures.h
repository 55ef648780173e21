// Finds the figures that a project's own benchmark script prints or writes, for `init --suite`.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "harness/discovery/found_suite.h"
#include "harness/process/process.h"

namespace setup {

// `first` is a successful run of the suite's command, and `run_again` makes another, which shows the names that stay
// the same. If the script has figures, this makes the suite one of the kind `metric`. Unless `is_metric` is set, that
// takes JSON, a time or a rate. Returns remarks for the user.
std::vector<std::string> find_script_figures(FoundSuite& suite, const harness::Outcome& first,
                                             const std::function<harness::Outcome()>& run_again, bool is_metric);

}  // namespace setup
