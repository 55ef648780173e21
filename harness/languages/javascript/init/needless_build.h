// Vitest compiles a project's sources itself, so its benchmarks often don't use what the package's build script makes.
#pragma once

#include <filesystem>
#include <set>
#include <string>

#include "harness/discovery/found_suite.h"

namespace setup {

// Lists a suite's benchmarks while tracing it. Returns true if it's one of Vitest, and read nothing but installed
// packages and sources. `files` are the project's files, and none of them counts as a source if it was written after
// `build_start`.
bool reads_only_sources(const FoundSuite& suite, const std::set<std::string>& files,
                        std::filesystem::file_time_type build_start);

}  // namespace setup
