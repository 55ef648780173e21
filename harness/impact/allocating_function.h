// Finds the function that makes the additional allocations of a new version.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "harness/process/memory/allocation_counter.h"

namespace harness {

// Returns "" unless one function accounts for most of `more_calls`, the increase in allocations per operation.
// Allocations in system libraries, and in functions whose names begin with one of `library_prefixes`, are attributed to
// their callers.
std::string function_that_allocates_more(const AllocationCount& base, const AllocationCount& head, double more_calls,
                                         std::span<const std::string_view> library_prefixes);

}  // namespace harness
