// Describes what a build depends on, for the keys of the cache and of the folders in which commits are built.
#pragma once

#include <string>
#include <vector>

#include "harness/builds/build_extension.h"
#include "harness/builds/build_job.h"

namespace harness {

bool watches_links(Layout layout, const BuildRecipe& recipe);

std::vector<const BuildExtension*> build_extensions(const Config& config);
// Returns the flags that the compiler wrappers add, or "".
std::string flags_for(Layout layout, const Config& config);
// Build systems remember their settings, so each set of them has a checkout of its own. This returns its name.
std::string variant_of(Layout layout, const Repository& repository);

// Returns a text with everything that the result is known to depend on, except the history (git_watch.h).
std::string build_identity(const Repository& repository, const BuildOrder& order);

// Returns the folder in which the commands run.
std::string source_folder_of(const Repository& repository, const BuildOrder& order);

}  // namespace harness
