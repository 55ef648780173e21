// Chooses the folder in which init builds a project.
#pragma once

#include <string>

namespace setup {

inline constexpr const char* own_build_folder = "build-swarmperf";  // used if `build` belongs to the user

// Returns a folder that is safe to reconfigure: it contains neither the user's own build nor any sources.
std::string free_build_folder();

// Writes a marker file, by which init later recognises the folder as its own.
void mark_build_folder(const std::string& folder);

// Throws if the folder has files, but neither init nor the build in bench.toml put them there.
void refuse_users_folder(const std::string& folder);

}  // namespace setup
