// Describes a variable such as CFLAGS without giving away what else people keep in it.
#pragma once

#include <string>

namespace harness {

// Keeps the options that we know, and replaces all other words by one short hash, as in "-O3 #5f0c2a". The result is
// part of a history's name, so it has to be the same for a value and for its result.
std::string known_options(const std::string& value);

}  // namespace harness
