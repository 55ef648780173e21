// A base that doesn't build isn't the fault of the change, which may well be its repair. A gate then compares with the
// newest ancestor that builds.
#pragma once

#include "harness/versions/version_pair.h"

namespace harness {

// Like prepare_versions(), but it may set the request's `base` and `broken_base`. If no recent ancestor builds, it
// throws Error(incomparable) with Setting::old_version.
VersionPair prepare_with_working_base(Request& request, Tools& tools);

}  // namespace harness
