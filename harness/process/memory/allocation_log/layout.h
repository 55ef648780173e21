// The files that swarmperf-allocations.so writes when a process ends: PID.readings, and if stacks were requested,
// PID.stacks and PID.maps (a copy of /proc/self/maps).
#pragma once

#include <cstddef>
#include <cstdint>

namespace allocation_log {

inline constexpr const char* folder_variable = "SWARMPERF_ALLOCATION_LOG";     // nothing is written without it
inline constexpr const char* stacks_variable = "SWARMPERF_ALLOCATION_STACKS";  // stacks are logged if it's set

// The library overwrites this variable's 16 digits with the address of its live bytes, for Go, which can't call C.
inline constexpr const char* address_variable = "SWARMPERF_LIVE_BYTES_ADDRESS";

// PID.readings begins with this header, which is followed by the readings in order.
struct Header {
  std::uint64_t calls = 0;  // in the whole process
  // The calls after the first reading that didn't come from the C library. A program with its own allocator has none.
  std::uint64_t program_calls = 0;
  std::uint64_t has_live_bytes = 0;  // 0 if the allocator can't tell the size of a block
};

// Only the difference between two of these has a meaning.
struct Handles {
  std::int32_t files = 0, threads = 0;
  std::int32_t is_newest_a_socket = 0, is_out_of_files = 0;
  // The kernel's count of anonymous memory, or 0, and its highest since the first reading of a CPU clock or of any.
  std::int64_t resident_bytes = 0, resident_peak = 0;
};

// The heap's highest level, and the number of the allocation that reached it last.
struct Peak {
  std::int64_t live_bytes = 0;
  std::uint64_t call = 0;
};

// The totals of all threads at the moment when one of them read a clock.
struct Reading {
  std::int32_t thread = 0, clock = 0;
  std::int64_t ns = 0;
  std::uint64_t calls = 0, bytes = 0;
  std::int64_t live_bytes = 0;
  std::int64_t lowest_live_bytes = 0;  // since the reading before this one
  std::uint64_t number = 0;            // counts the readings of all threads and clocks
  Peak peak = {};                      // since the reading before this one in the file
  std::int64_t trough_bytes = 0;       // the lowest level since then
  Handles handles = {};                // They're only counted in a run that looks for leaks.
};

// PID.stacks is a ring buffer: the stack of call number n, counted from 0, is at the position n % kept_stacks.
inline constexpr std::size_t stack_depth = 16, kept_stacks = std::size_t(1) << 18;
struct Stack {
  void* returns[stack_depth];  // innermost first; unused ones are null
  void* block;
  std::uint64_t requested_bytes, usable_bytes;
  std::uint64_t freed_at;      // the number of the first reading after the block was freed; 0 if it wasn't
  std::uint64_t freed_before;  // the number of the first allocation after that
};

}  // namespace allocation_log
