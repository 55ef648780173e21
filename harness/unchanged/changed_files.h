// Accounts for each file that differs between two commits: which benchmarks were measured because of it, or why none
// had to be.
#pragma once

#include <span>
#include <vector>

#include "harness/changed_file.h"
#include "harness/launches/launcher.h"
#include "harness/sides/sides.h"

namespace harness {

// `measured` are those of `all` tasks that weren't left out as unchanged. Returns nothing unless both are commits.
std::vector<ChangedFile> account_for_changes(const Version& base, const Version& head, std::span<const Task> all,
                                             std::span<const Task> measured);

}  // namespace harness
