// Stores the names that each comparison uses for its builds. One build can belong to several commits, and different
// sessions may give it different names: "work tree" before a commit, "HEAD" after it, and "main" once it is merged. The
// build's own row has only the first name.
#pragma once

#include <string>

#include "harness/model/model.h"

namespace harness {

// Returns the session's details with the names of both builds added, or unchanged if the session isn't a comparison.
std::string details_with_build_names(const Session& session);
// Applies the stored names to the builds of a session that was read from the database.
void restore_build_names(Session& session);

}  // namespace harness
