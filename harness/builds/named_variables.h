// A build may read any variable of the environment, such as $MODE. This finds those that it names, so that a cached
// build is only used with the same values.
#pragma once

#include <string>
#include <vector>

#include "harness/git/repository.h"

namespace harness {

// Returns a hash of the variables whose names are words of the commands, of a script that they name, or of the main
// file of a build system. Their values may be secrets, so they're never kept as text.
std::string hash_of_named_variables(Repository& repository, const Checkout& checkout,
                                    const std::vector<std::string>& commands);

}  // namespace harness
