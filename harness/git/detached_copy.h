// Makes a copy that is unaffected by later changes to the checkout. Build systems expose data as symlinks to the
// sources (Bazel's runfiles), and all commits share one checkout, so both sides would read the data of the last commit
// built.
#pragma once

#include <filesystem>

namespace harness {

// Copies a file or folder, following symlinks. A symlink is preserved if it points within the copy, or to something
// that no build produces: a system package or, for an artefact inside `checkout`, anything outside of it.
void copy_detached(const std::filesystem::path& from, const std::filesystem::path& to,
                   const std::filesystem::path& checkout);

}  // namespace harness
