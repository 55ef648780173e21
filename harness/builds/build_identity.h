// Describes what a build depends on, for the keys of the cache and of the folders in which commits are built.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "harness/builds/build_extension.h"
#include "harness/builds/build_job.h"

namespace harness {

// This is part of a build's key: an older swarmperf used other flags, and neither make nor cargo would notice that.
inline constexpr const char* watched_links = "links are watched, and scripts add our flags, also for Rust and Go";
bool watches_links(Layout layout, const BuildRecipe& recipe);

std::vector<const BuildExtension*> build_extensions(const Config& config);
std::string settings_text(const std::map<std::string, std::string>& variables, const Repository& repository);

// Returns a text with everything that the result is known to depend on, except the history (git_watch.h).
std::string build_identity(const Repository& repository, const BuildOrder& order);

// Returns the folder in which the commands run.
std::string source_folder_of(const Repository& repository, const BuildOrder& order);

}  // namespace harness
