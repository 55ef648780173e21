// Many tools also read the settings of parent folders, as cargo does with .cargo/config.toml. If the cache lies in the
// user's checkout, both versions would get the settings there, and a change to them would pass unmeasured.
#pragma once

#include <string>

#include "harness/git/repository.h"

namespace harness {

// Returns a file that tools could find above the cache, and in which the versions differ, or "".
std::string changed_settings_above_cache(Repository& repository, const Checkout& base, const Checkout& head);

// Opens the same repository with the default cache. Throws Error(no_verdict), which names the `settings`, if that
// lies in the checkout, too, or can't be used.
Repository with_cache_outside(const Repository& repository, const std::string& store, const std::string& settings);

}  // namespace harness
