// Identifies a build that swarmperf didn't compile, by its executables and its commit.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/model/model.h"
#include "harness/process/suite.h"
#include "harness/store/store.h"

namespace harness {

// Describes an existing build by the commit and dirty state of the folder's repository, and by a hash of the
// executables that `commands` start. If `folder` is empty, these are bare commands, which are only attributed to a
// commit if they use a file in the current work tree. `store` is the path of the database in use.
Build build_in_place(const std::string& label, const std::string& folder,
                     const std::vector<std::vector<std::string>>& commands, const std::string& store);

// Whether two in-place builds start identical executables with the same arguments, regardless of their location.
// Returns false if they start an interpreter.
bool run_the_same(const Build& a, const Build& b);

// Removes the commit from an in-place build that might not have been built from that commit, and returns a warning.
// The commit is doubtful if a source changed after the executable was built, or if the store has the same executable
// under another commit and the executable hasn't been rebuilt since. Interpreted programs can't be identified that way,
// and keep their commit.
std::optional<Finding> leave_out_doubtful_commit(const std::vector<SuiteSpec>& suites, Store& store, Build& build);

}  // namespace harness
