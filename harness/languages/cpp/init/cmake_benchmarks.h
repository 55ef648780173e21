// Which executables of a CMake project link Google Benchmark, as far as its files say so.
#pragma once

#include <string>
#include <vector>

namespace setup {

// Their paths below the build folder, in the order of the files. A name that a foreach() over words makes is known,
// one that a function is given is not.
std::vector<std::string> cmake_benchmarks(const std::string& root);

}  // namespace setup
