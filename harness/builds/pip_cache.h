// pip keeps the wheel that it built from a local folder or archive under that path, whatever the files are. All commits
// are built in one folder, so each would get the wheel of the first. Builds therefore have a pip cache of their own,
// which shares the user's downloads, and only keeps the wheels of packages from elsewhere.
#pragma once

#include <filesystem>
#include <map>
#include <string>

namespace harness {

// Prepares the cache in `folder` for the next build, and returns the variables that make pip and Pipenv use it.
std::map<std::string, std::string> prepare_pip_cache(const std::filesystem::path& folder);

}  // namespace harness
