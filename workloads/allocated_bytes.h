// Reads malloc's own accounts, so that a benchmark needn't trust those of the code that it measures.
#pragma once

#include <malloc.h>

namespace workloads {

// Returns the bytes that all threads have taken from malloc, and not freed yet.
inline double allocated_bytes() {
#if __GLIBC_PREREQ(2, 33)
  const auto heap = mallinfo2();
#else
  const auto heap = mallinfo();
#endif
  return double(heap.uordblks) + double(heap.hblkhd);
}

}  // namespace workloads
