// Finds programs that were committed along with the sources. make considers them up to date, so the same old program
// would be measured for every commit.
#pragma once

#include <filesystem>
#include <set>
#include <string>
#include <vector>

#include "harness/git/artefacts.h"

namespace harness {

// Whether a file is compiler or linker output: an executable, a library, an object file, or a WebAssembly module.
bool is_machine_code(const std::filesystem::path& file);

// Returns the committed machine code that the patterns match, including files in matched folders and targets of
// symlinks, and the object files of committed sources. `tracked` has the paths of all of the commit's files, relative
// to the root.
std::vector<std::filesystem::path> committed_programs(const std::set<std::string>& tracked,
                                                      const std::vector<std::string>& patterns, const Place& place);

// Returns another committed file with the same content as this program, or "" if there is none.
std::filesystem::path committed_duplicate(const std::set<std::string>& tracked, const std::filesystem::path& program,
                                          const Place& place);

}  // namespace harness
