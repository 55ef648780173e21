// The table of must-haves, for a plan that covers several platforms: a row for each must-have, and a column for each
// family of platforms.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <vector>

#include "harness/report/plan.h"

namespace page {

struct PlatformResult {
  budget::Budget target;
  harness::BudgetResult result;
};

struct MustHaveRow {
  std::size_t target = 0;  // the position of its target in the plan
  // This lacks the platforms that the must-have doesn't apply to, and is empty if it names none.
  std::map<std::string, PlatformResult> by_platform = {};
};

struct MustHaveTable {
  std::vector<std::string> platforms = {};
  std::vector<MustHaveRow> rows = {};
};

// Judges each must-have on each platform that it names. The table is empty unless the must-haves name two platforms or
// more.
MustHaveTable must_have_table(const Plan& plan, harness::Store& store);

}  // namespace page
