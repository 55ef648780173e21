#include "harness/process/memory/freed_memory.h"

#include <cstdlib>
#include <utility>

namespace harness {

void keep_freed_memory(Command& command) {
  // Blocks above the mmap threshold are mapped separately, and unmapped when they're freed. glibc accepts at most
  // 32 MiB, and raises the threshold up to that by itself only if neither variable is set.
  for (const auto& [name, bytes] :
       {std::pair{"MALLOC_TRIM_THRESHOLD_", "1073741824"}, {"MALLOC_MMAP_THRESHOLD_", "33554432"}}) {
    if (std::getenv(name) == nullptr) command.added[name] = bytes;
  }
}

}  // namespace harness
