// The variables that cargo sets when it starts a bench (The Cargo Book, "Environment Variables" and "Configuration").
#pragma once

#include <filesystem>
#include <map>
#include <string>

namespace harness {

// Returns those for the package in this folder, which is absolute: CARGO_MANIFEST_DIR, the package's name and version,
// and the table [env] of each .cargo/config.toml from there upwards, and of the user's own.
std::map<std::string, std::string> cargo_variables(const std::filesystem::path& package);

}  // namespace harness
