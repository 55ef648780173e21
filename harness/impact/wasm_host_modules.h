// Finds the WebAssembly modules that the host script of a suite loads for every benchmark. Other modules are only
// loaded by the benchmarks that need them.
#pragma once

#include <functional>
#include <optional>
#include <set>
#include <string>

namespace harness {

// Returns the paths of the modules among `files` that `script` names, directly or in scripts that it imports by name.
// Returns nothing if a script computes a module's name, because it may then load any module.
std::optional<std::set<std::string>> modules_of_host(
    const std::string& script, const std::set<std::string>& files,
    const std::function<const std::string&(const std::string&)>& text_of);

}  // namespace harness
