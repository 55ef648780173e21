// Finds the functions that start child processes. A child may enter a trapped function and exit there unnoticed, while
// the benchmark carries on.
#pragma once

#include <vector>

#include "harness/binary/code_graph.h"

namespace harness {

// Returns, for each part, whether it starts processes. That's true of the program's own functions that use the C
// library's fork() or Rust's Command, and of the one function through which Go starts all processes.
std::vector<bool> find_process_spawners(const std::vector<CodePart>& parts);

}  // namespace harness
