// Commits are built in one folder, one after the other, but each build has to equal a fresh one. Build tools notice
// edited sources. They don't notice a new default of a cached option, or an output that no rule makes any more.
#pragma once

#include <filesystem>

#include "harness/refs/manifest.h"

namespace harness {

// Whether the commit that's checked out `now` differs from the one that was built `before` only in the text of sources,
// and in documents. Any other file may configure the build, and so may one that a check of the configuration names.
bool only_sources_differ(const std::filesystem::path& root, const Manifest& before, const Manifest& now);

// Removes all that builds made below `root`, except what the tool that made it checks against its command and inputs:
// objects of Ninja, cargo's folder, and installed or downloaded packages.
void remove_configured_outputs(const std::filesystem::path& root, const Manifest& now);

// Has sources compiled again that name a changed file, because no list of headers shows `.incbin "table.bin"`, a file
// that a build script reads, or a new header that hides another. Ninja compiles everything if a command names one.
void outdate_hidden_dependents(const std::filesystem::path& root, const Manifest& before, const Manifest& now);

// Gives sources that were generated again with the same text their old times, so that they aren't compiled again.
void restore_times_of_generated(const std::filesystem::path& root, const Manifest& before);

}  // namespace harness
