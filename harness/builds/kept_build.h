// Looks into the cache of builds without claiming or building anything. builder.cpp implements it.
#pragma once

#include "harness/builds/builder.h"

namespace harness {

// Whether build_ref() would probably find this version in the cache.
bool has_kept_build(Repository& repository, const Checkout& checkout, const Config& config, Layout layout);

}  // namespace harness
