#include "harness/process/memory/heap_offset.h"

#include "harness/process/starting/preloaded.h"

namespace harness {

void move_heap(Command& command, std::uint32_t seed, const std::string& folder) {
  constexpr const char* library = "swarmperf-heap.so";
  constexpr std::uint32_t page_bytes = 4096;
  command.added[heap_offset_variable] = std::to_string(seed % page_bytes);
  if (can_preload(library)) preload(command, library, folder);
}

}  // namespace harness
