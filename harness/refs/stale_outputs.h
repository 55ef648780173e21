// Commits are built in one folder, one after the other, but each build has to equal a fresh one. Build tools notice
// edited sources. They don't notice a new default of a cached option, or an output that no rule makes any more.
#pragma once

#include <filesystem>

#include "harness/refs/manifest.h"

namespace harness {

// Whether the commit that's checked out `now` differs from the one that was built `before` only in the text of sources,
// and in documents. Any other file may configure the build.
bool only_sources_differ(const Manifest& before, const Manifest& now);

// Removes all that builds made below `root`, except what the tool that made it checks against its command and inputs:
// objects of Ninja, cargo's folder, and installed or downloaded packages.
void remove_configured_outputs(const std::filesystem::path& root, const Manifest& now);

// Gives sources that were generated again with the same text their old times, so that they aren't compiled again.
void restore_times_of_generated(const std::filesystem::path& root, const Manifest& before);

}  // namespace harness
