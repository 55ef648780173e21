// Finds out whether two versions ask for different Python packages. This only matters for suites that run in the user's
// environment; an environment that the build made is compared like any other files.
#pragma once

#include <filesystem>
#include <set>
#include <string>

namespace harness {

// Returns the first of the `files` that declares other packages below `base` than below `head`, or "". Files of
// documentation, examples and other projects than the one in the folder `inside` don't count.
std::string changed_python_declaration(const std::filesystem::path& base, const std::filesystem::path& head,
                                       const std::set<std::string>& files, const std::string& inside);

}  // namespace harness
