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

// These flags make a program that has only one layout steadier. layouts/layout_flags.h has those that
// Layout::shuffled adds.
inline constexpr const char* alignment_flags = "-falign-functions=64 -ffunction-sections -fdata-sections";

// Those of the variables that are set, with the flags that the layout adds.
std::map<std::string, std::string> build_variables(Layout layout);

// Changes with the versions of compilers and installed packages.
const std::string& toolchain();

// The versions of other compilers and runtimes that these build commands start: people also install them in other ways
// than as packages of the system.
std::string versions_for(const std::vector<std::string>& commands);

}  // namespace harness
