// Earlier names for the declarations of the header below.
#pragma once

#include "harness/discovery/benchmark_programs.h"

namespace setup {

inline bool is_called_benchmark(const std::string& path) { return has_benchmark_name(path); }

}  // namespace setup
