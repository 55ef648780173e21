#include "kernels/memory/heap_guard.h"

#include <gtest/gtest.h>

#if defined(__GLIBC__) && !defined(__SANITIZE_ADDRESS__) && !defined(__SANITIZE_THREAD__)
#include <malloc.h>
#include <unistd.h>

#include <vector>

namespace kernels::memory {
namespace {

constexpr std::size_t guarded_block_bytes = 1 << 20;

std::intptr_t heap_end() { return reinterpret_cast<std::intptr_t>(sbrk(0)); }

// Grows the heap by 16 blocks, and frees them. Returns 0 if the heap shrinks only once the guard is removed.
int guarded_heap_problem() {
  mallopt(M_MMAP_THRESHOLD, 4 * guarded_block_bytes);
  mallopt(M_TRIM_THRESHOLD, 2 * guarded_block_bytes);
  constexpr auto growth = std::intptr_t(16 * guarded_block_bytes);
  HeapGuard guard;
  std::vector<void*> blocks;
  blocks.reserve(4096);  // Earlier tests may have left holes, which are filled first.
  const std::intptr_t start = heap_end();
  while (heap_end() < start + growth && blocks.size() < blocks.capacity()) {
    blocks.push_back(std::malloc(guarded_block_bytes));
    guard.cover(blocks.back(), guarded_block_bytes);
  }
  for (void* block : blocks) std::free(block);
  if (heap_end() < start + growth / 2) return 1;
  guard.remove();
  return heap_end() < start + growth / 2 ? 0 : 2;
}

// This runs in a child process, because mallopt() can't be undone.
TEST(HeapGuardDeathTest, TheHeapShrinksOnlyWithoutTheGuard) {
  EXPECT_EXIT(_exit(guarded_heap_problem()), ::testing::ExitedWithCode(0), "");
}

}  // namespace
}  // namespace kernels::memory
#endif
