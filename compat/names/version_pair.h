// Earlier names for the declarations of the header below.
#pragma once

#include "harness/versions/version_pair.h"

namespace harness {

using Sides = VersionPair;
inline VersionPair sides_of(const Request& request, Tools& tools) { return prepare_versions(request, tools); }

}  // namespace harness
