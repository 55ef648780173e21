// Adds what the `matrix` of asv.conf.json needs to a project's build. hooks/swarmperf_asv_matrix.py reads the matrix.
#pragma once

#include <string>

#include "harness/discovery/ecosystem.h"
#include "harness/languages/python/init/python_package.h"

namespace setup {

// The `python_setup` must have run, and its `python` has to have asv. This installs the matrix's requirements, and adds
// those commands. If the matrix has variables for the build, the commands get the first values, and the suite's command
// has to begin with the returned text.
std::string add_asv_matrix(const std::string& python, const std::string& benchmarks, PythonSetup& python_setup,
                           const Search& search);

}  // namespace setup
