// Decides which variables of compilers and interpreters matter to a project. People set such variables for their other
// work, too, and those mustn't name or split this project's history.
#pragma once

#include <string>

namespace harness {

// Takes the name of a configuration, such as "CFLAGS=-O3, GOFLAGS=-trimpath, Python 3.12". A toolchain's variable stays
// if the project around `folder` has a source file for that toolchain, or if its commands and scripts name the variable
// or the tool. Everything stays if there's no project, or if git can't search it.
std::string without_unused_variables(const std::string& configuration, const std::string& folder);

}  // namespace harness
