// Dependencies belong to the version: if two commits declare different Python packages, each gets an environment of its
// own. languages/python/hooks/swarmperf_environment.py reads the declarations and installs them.
#pragma once

#include "harness/listener.h"
#include "harness/versions/git/repository.h"
#include "harness/versions/version_pair.h"

namespace harness {

// Returns whether the suite uses a Python tool, or its command names Python or a Python script.
bool suite_runs_python(const SuiteSpec& suite);

// Puts each version's environment into the commands of its Python suites, so the two versions' commands differ. Does
// nothing if both versions would have the same packages. The user's environment is never modified. Throws
// Error(no_verdict), with the name of the changed file, if an environment can't be made.
void use_own_python_packages(VersionPair& sides, Repository& repository, const Checkout& base, const Checkout& head,
                             Listener& listener);

}  // namespace harness
