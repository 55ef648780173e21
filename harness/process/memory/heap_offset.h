// Moves a suite's heap by a random number of bytes.
//
// The kernel moves the heap by whole pages, so an object has the same offset within its page in every process. That
// offset determines whether the object straddles cache lines, and which other addresses it collides with. A change that
// allocates 16 bytes more at the start can therefore make an unrelated loop 14 % slower in every process, and so can
// one more environment variable in Go. With a different offset in each pair, the effect becomes noise, which the
// confidence interval accounts for. Both versions get the same offset, so it adds no noise if they allocate the same
// way.
#pragma once

#include <cstdint>
#include <string>

#include "harness/process/process.h"

namespace harness {

// Holds a number of bytes below 4096. heap_offset/main.cpp reads it, and so does languages/go/overlay/own_heap.go.
inline constexpr const char* heap_offset_variable = "SWARMPERF_HEAP_OFFSET";

// Only for programs that tolerate preloaded libraries. `folder` must exist until the command has ended.
void move_heap(Command& command, std::uint32_t seed, const std::string& folder);

}  // namespace harness
