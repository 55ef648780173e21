// swarmperf-heap.so: allocates one block before the program starts, and never frees it. glibc's malloc puts all later
// blocks after it. heap_offset.h gives the reason.
#include <cstdlib>

namespace {

void* volatile padding_block;  // keeps the compiler from dropping the call, and leak checkers from reporting it

__attribute__((constructor)) void move_heap() {
  const char* digit = std::getenv("SWARMPERF_HEAP_OFFSET");
  if (digit == nullptr) return;
  std::size_t bytes = 0;
  // With newer headers, strtoul() is a function that older C libraries don't have.
  for (; *digit != 0; ++digit) bytes = 10 * bytes + std::size_t(*digit - '0');
  padding_block = std::malloc(bytes);
}

}  // namespace
