// Records the package of each benchmark, for languages in which two packages may have benchmarks of the same name. The
// packages are stored with the build, so that nothing is renamed if a second package later adds a benchmark of the same
// name.
#pragma once

#include <map>
#include <string>

#include "harness/model/model.h"

namespace harness {

using Packages = std::map<std::string, std::string>;  // maps a benchmark's name, as in its series, to its package

void store_packages(Build& build, const Packages& packages);
Packages packages_of(const Build& build);  // empty if none were stored

// Returns the name without its package prefix.
std::string name_in_package(const std::string& benchmark, const std::string& package);

}  // namespace harness
