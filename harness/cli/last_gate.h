// Finds the gate whose slowdowns `accept` takes, if the user gives no limits.
#pragma once

#include <string>

#include "harness/model/comparison_result.h"

namespace cli {

// Returns the newest finished gate of the change that's checked out, or with `of_any_change`, the newest of all. Throws
// Error(usage), with advice, if the database has none.
harness::ComparisonResult last_gate(const std::string& database, bool of_any_change);

}  // namespace cli
