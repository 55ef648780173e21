// Gives each version the files that `[build] data` names. They're in the user's checkout, but in no commit. Each
// version gets copies, never links, so that neither a build nor a benchmark can write to the user's files.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "harness/builds/manifest.h"
#include "harness/git/repository.h"

namespace harness {

// Returns the files and folders that an entry of `[build] data`, a path or a shell pattern, names in the user's
// checkout.
std::set<std::filesystem::path> data_named_by(const std::string& pattern, const Repository& repository);

// Lists the data for one version. Files that the user's clone or this version tracks are left out, because they differ
// between versions. Throws Error(usage) if a pattern names nothing.
Manifest find_data(const std::vector<std::string>& patterns, Repository& repository, const Checkout& checkout);

// Returns a text that changes with the name or the content of any of these files, and is empty if there are none.
std::string data_identity(const Manifest& data);

// Copies the data from the user's checkout into the tree at `root`, unless it's there already. `earlier` lists that
// tree, and saves reading files.
void copy_data(const Manifest& data, const Repository& repository, const std::filesystem::path& root,
               const Manifest& earlier);

}  // namespace harness
