// What decides a build beside its tree and its commands: variables that compilers and build systems read, and what is
// installed.
#pragma once

#include <map>
#include <string>
#include <vector>

namespace harness {

// shuffled: the suites' executables are linked in many random orders and alignments; as_built: the project's own
// flags and order.
enum class Layout { shuffled, as_built };

// Those of the variables that are set.
std::map<std::string, std::string> build_variables();

// Changes with the versions of compilers and installed packages.
const std::string& toolchain();

// The versions of other compilers and runtimes that these build commands start: people also install them in other ways
// than as packages of the system.
std::string versions_for(const std::vector<std::string>& commands);

}  // namespace harness
