// Finds the function that makes the additional allocations of a new version.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "harness/process/allocation_counter.h"

namespace harness {

// Returns "" unless one function has most of the increase of `more_calls` for each operation. Allocations of system
// libraries, and of functions that begin with one of `library_prefixes`, count as those of their callers.
std::string function_that_allocates_more(const AllocationCount& base, const AllocationCount& head, double more_calls,
                                         std::span<const std::string_view> library_prefixes);

}  // namespace harness
