// Packages belong to the version. A suite either runs in an environment that its version's build made, or in the
// user's, which both versions share. A change that the shared one can't reflect gets no verdict.
#pragma once

#include <filesystem>
#include <map>
#include <string>

#include "harness/git/repository.h"
#include "harness/model/listener.h"
#include "harness/versions/version_pair.h"

namespace harness {

// Returns whether the suite uses a Python tool, or its command names Python or a Python script.
bool suite_runs_python(const SuiteSpec& suite);

// Throws Error(no_verdict) if the commits declare different packages, and a version that runs Python installs none.
// If they have environments, lets Python keep bytecode there, and names the packages that differ.
void compare_python_packages(VersionPair& sides, Repository& repository, const Checkout& base, const Checkout& head,
                             Listener& listener);

// Throws that error for a suite that's known to import from the user's environment, if the declarations differ.
void refuse_changed_python_packages(const SuiteSpec& suite, const Version& base, const Version& head,
                                    const Repository& repository);

// Throws Error(no_verdict) with `why`, and with the lines that let each version install its packages.
[[noreturn]] void ask_for_own_environment(const SuiteSpec& suite, const Version& version, const std::string& why);

// Returns the files in a site-packages folder that were installed from a folder or file on this machine, each with that
// source. Metadata and the files that make a package editable are left out.
std::map<std::string, std::filesystem::path> files_installed_from_paths(const std::filesystem::path& site_packages);

}  // namespace harness
