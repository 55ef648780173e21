// Commits are built in one folder, one after the other, but each build has to give the same result as a clean build.
// Build tools notice edited sources. They don't notice a new default of a cached option, or an output that no rule
// produces any more.
#pragma once

#include <filesystem>

#include "harness/builds/manifest.h"

namespace harness {

// Whether the current checkout (`now`) differs from the previous build (`before`) only in documentation and in the
// contents of source files. Any other file may affect the build's configuration, and so may a source that a configure
// check refers to.
bool only_sources_differ(const std::filesystem::path& root, const Manifest& before, const Manifest& now);

// Removes all build outputs below `root`, except those that a tool itself checks against their command and inputs:
// Ninja's objects, cargo's folder, and installed or downloaded packages.
void remove_configured_outputs(const std::filesystem::path& root, const Manifest& now);

// Forces the recompilation of sources that mention a changed file. This is needed because dependency files don't show
// `.incbin "table.bin"`, a build script's input, or a new header that shadows another. If a Ninja command names a
// changed file, everything is recompiled. npm's packages are removed unless only sources changed, and uv is made to
// build the project's own packages again.
void outdate_hidden_dependents(const std::filesystem::path& root, const Manifest& before, const Manifest& now);

// Restores the modification times of generated sources whose text didn't change, so that they aren't recompiled.
void restore_times_of_generated(const std::filesystem::path& root, const Manifest& before);

}  // namespace harness
