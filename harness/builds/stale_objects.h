// Removes object files that make would wrongly reuse. make only recompiles a file if a prerequisite is newer, but
// hand-written Makefiles often list no headers, and no Makefile lists its flags as a prerequisite. Commits are built in
// one folder, so the next commit would be linked with the previous commit's objects.
#pragma once

#include <filesystem>
#include <set>
#include <string>
#include <vector>

namespace harness {

// Removes the objects and libraries below `root` that have no dependency file. It skips installed packages, and the
// folders of CMake, Ninja, Meson and cargo, which track dependencies themselves.
void remove_untraced_objects(const std::filesystem::path& root);

// Hashes a commit's Makefiles, their configure scripts, and the `committed` libraries. `tracked` has the paths of the
// commit's files, relative to the root. If the hash changes, everything has to be recompiled.
std::string hash_make_rules(const std::set<std::string>& tracked, const std::vector<std::filesystem::path>& committed,
                            const std::filesystem::path& root);

}  // namespace harness
