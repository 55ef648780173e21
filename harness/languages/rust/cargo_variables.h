// The variables that cargo sets when it starts a bench (The Cargo Book, "Environment Variables" and "Configuration").
#pragma once

#include <filesystem>
#include <map>
#include <string>

namespace harness {

// Returns the variables for the package in this absolute folder: CARGO_MANIFEST_DIR, the package's name and version,
// and the [env] table of each .cargo/config.toml from there upwards and in the user's home.
std::map<std::string, std::string> cargo_variables(const std::filesystem::path& package);

}  // namespace harness
