// Finds the source files of a WebAssembly module's functions. V8 only reports their names, so this searches the
// project's C, C++ and Rust sources for their definitions.
#pragma once

#include <string>
#include <vector>

#include "harness/git/changed_lines.h"
#include "harness/profile/project_sources.h"

namespace harness {

// Returns the one file among `files` that defines the function, or "". If several do, a definition that the change
// edits wins, and then the file that has most of the function's namespaces and classes.
std::string file_defining(const std::string& function, const std::vector<std::string>& files, ProjectSources& sources,
                          const ChangedLines& changes);

}  // namespace harness
