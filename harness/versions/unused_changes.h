// Without a base, a branch that has nothing else to judge is compared with the commit before its last one, or with the
// last one if it has uncommitted changes. A file of notes mustn't count as such a change.
#pragma once

#include <string>

#include "harness/versions/measurement_tools.h"
#include "harness/versions/version_pair.h"

namespace harness {

// Whether the uncommitted changes are only new files and documents.
bool may_all_be_unused(const std::string& root, const std::string& store);

// The user may not know that git sees changes.
void name_uncommitted_changes(const std::string& root, Tools& tools);

// Whether these versions differ only by uncommitted files that no benchmark uses, and the last commit would be judged
// without them. The new version keeps the files in any case, so a use that this misses is still measured.
bool would_hide_last_commit(const Request& request, const VersionPair& sides, Tools& tools);

}  // namespace harness
