// Unwinds the stacks that were copied with a process's samples.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "harness/profile/sampler.h"
#include "harness/profile/self_time.h"

namespace harness {

// Returns the addresses on the stack, from the current instruction to the outermost known call.
std::vector<std::uint64_t> unwind(const StackCopy& copy, const std::vector<Mapping>& mappings);

// Fills in the calls of each stack, and names the samples that their address alone doesn't explain. Time inside a
// stripped library goes to the function that the program called, such as malloc, and time in an interpreter to the
// interpreted function.
void unwind_stacks(Watched& watched, FunctionNames& names);

}  // namespace harness
