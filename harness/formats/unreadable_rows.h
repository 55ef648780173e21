// Names the benchmarks in a tool's table whose time can't be read. An import only warns of such rows, but a listing has
// to name them, or a gate would pass without them.
#pragma once

#include <string>
#include <vector>

namespace harness {

std::vector<std::string> unreadable_divan_rows(const std::string& output);
std::vector<std::string> unreadable_nanobench_rows(const std::string& output);

}  // namespace harness
