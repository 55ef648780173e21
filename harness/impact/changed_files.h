// Accounts for each file that differs between two commits: which benchmarks were measured because of it, or why none
// needed measuring.
#pragma once

#include <span>
#include <vector>

#include "harness/model/changed_file.h"
#include "harness/pairing/launcher.h"
#include "harness/versions/version_pair.h"

namespace harness {

// `measured` is the subset of `all` that wasn't skipped as unchanged. Returns nothing unless both versions are commits.
std::vector<ChangedFile> account_for_changes(const Version& base, const Version& head, std::span<const Task> all,
                                             std::span<const Task> measured);

}  // namespace harness
